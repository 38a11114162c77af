import type { Get } from "./client";
import type { List, LogLine } from "./types";
import type { Query } from "./url";

/** Returns a function that adds the new lines of a member's log to those of its earlier calls, newest first. */
export function logTail(query: Query, limit: number): (get: Get) => Promise<{ id: number; line: LogLine }[]> {
  let after: string | undefined;
  let lines: { id: number; line: LogLine }[] = [];
  let lastId = 0;

  return async (get) => {
    const list = await get<List<LogLine> & { last: string; missed?: number }>("/v1/logs", {
      ...query,
      after,
      limit,
    });
    after = list.last;
    const added = list.items.map((line) => ({ id: ++lastId, line })).reverse();
    // The list has no gaps: it drops the lines before one.
    lines = [...added, ...(list.missed ? [] : lines)].slice(0, limit);
    return lines;
  };
}
