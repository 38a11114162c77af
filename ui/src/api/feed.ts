import { newestFirst } from "../text/order";
import type { Get } from "./client";
import { gather, type Gathered } from "./gather";
import type { EventList, NodeEvent } from "./types";
import type { Query } from "./url";

/** At first, the lists of events and of log lines have this many of the newest. */
export const TAIL_LENGTH = 200;
/** The most that a node returns at once. */
export const MAX_TAIL_LENGTH = 10_000;

export interface Feed extends Gathered<NodeEvent> {
  /** The members of which events are missing, with the time at which that was last noticed. */
  gaps: Record<string, string>;
}

/** Returns a function that adds the new events of all members to those of its earlier calls. */
export function eventFeed(query: Query, limit: number): (get: Get) => Promise<Feed> {
  const positions = new Map<string, string>();
  let feed: Feed = { items: [], silent: [], gaps: {} };

  return async (get) => {
    const after = [...positions.values()].join(",");
    const { items: lists, silent } = await gather<EventList>(get, "/v1/events", {
      ...query,
      after,
      limit,
    });
    const gaps = { ...feed.gaps };
    for (const { node, items, last, missed } of lists) {
      // A full list has only the newest events.
      const isTruncated = positions.has(node) && items.length === limit;
      if (missed || isTruncated) gaps[node] = new Date().toISOString();
      positions.set(node, last);
    }
    const events = [...lists.flatMap((list) => list.items.toReversed()), ...feed.items];
    feed = { items: events.sort(newestFirst((event) => event.time)).slice(0, limit), silent, gaps };
    return feed;
  };
}
