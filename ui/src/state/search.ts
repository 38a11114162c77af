import { useEffect, useState } from "preact/hooks";
import { searchMembers, type Cursor, type SearchPage } from "../api/search";
import type { Query } from "../api/url";
import { useCluster } from "./cluster";
import { usePoll, type Polled } from "./poll";

export interface Search<T> {
  page: Polled<SearchPage<T>>;
  pageNumber: number;
  previous?: () => void;
  next?: () => void;
}

/** Pages through a list of all members, or of `query.node`. */
export function useSearch<T>(path: string, query: Query): Search<T> {
  const present = useCluster().members.data?.filter(({ state }) => state !== "dead") ?? [];
  const nodes = query.node ? [String(query.node)] : present.map(({ id }) => id);
  const key = JSON.stringify([path, query, nodes]);

  // The cursors of the second page and of those that follow, up to the current one.
  const [trail, setTrail] = useState({ key, cursors: [] as Cursor[] });
  const cursors = trail.key === key ? trail.cursors : [];
  const cursor = cursors.at(-1) ?? Object.fromEntries(nodes.map((node) => [node, ""]));
  const go = (cursors: Cursor[]) => setTrail({ key, cursors });

  const page = usePoll((get) => searchMembers<T>(get, path, query, cursor), [key, cursors.length], {
    intervalMs: 3_000,
    isScan: true,
  });
  useEffect(() => {
    if (page.problem?.code === "page-expired") go([]);
  }, [page.problem]);

  const following = page.data?.next ?? {};
  return {
    page: nodes.length > 0 ? page : {},
    pageNumber: cursors.length + 1,
    previous: cursors.length > 0 ? () => go(cursors.slice(0, -1)) : undefined,
    next: Object.keys(following).length > 0 ? () => go([...cursors, following]) : undefined,
  };
}
