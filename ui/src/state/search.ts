import { useEffect, useState } from "preact/hooks";
import type { Get } from "../api/client";
import type { Silence } from "../api/gather";
import { readPage, ROWS_PER_PAGE, searchMembers, type Cursor, type SearchPage } from "../api/search";
import type { List } from "../api/types";
import type { Query } from "../api/url";
import { hasFailed, useCluster } from "./cluster";
import { usePoll, type PollOptions, type Polled } from "./poll";

export interface Paging {
  pageNumber: number;
  previous?: () => void;
  next?: () => void;
}

export interface Pages<Page> extends Paging {
  page: Polled<Page>;
}

/** Pages through rows that are all at hand. If they become fewer, it shows the last page. */
export function useSlices<T>(all: T[], size: number): Paging & { rows: T[] } {
  const [wanted, go] = useState(1);
  const last = Math.max(Math.ceil(all.length / size), 1);
  const pageNumber = Math.min(wanted, last);
  return {
    rows: all.slice((pageNumber - 1) * size, pageNumber * size),
    pageNumber,
    previous: pageNumber > 1 ? () => go(pageNumber - 1) : undefined,
    next: pageNumber < last ? () => go(pageNumber + 1) : undefined,
  };
}

const hasSilence = (page: object) => "silent" in page && (page.silent as Silence[]).length > 0;

/** Polls one page of a list. Begins again with the first if `key` changes. */
function usePages<Token, Page extends { items: unknown[]; next?: Token }>(
  key: string,
  load: (get: Get, token?: Token) => Promise<Page>,
  options: PollOptions,
): Pages<Page> {
  // The tokens of the second page and of those that follow, up to the current one.
  const [trail, setTrail] = useState({ key, tokens: [] as Token[] });
  const tokens = trail.key === key ? trail.tokens : [];
  const go = (tokens: Token[]) => setTrail({ key, tokens });

  const page = usePoll((get) => load(get, tokens.at(-1)), [key, tokens.length], options);
  useEffect(() => {
    if (page.problem?.code === "page-expired") go([]);
  }, [page.problem]);

  // A list that has become shorter must not look empty.
  const isBeyondEnd =
    tokens.length > 0 && page.data?.items.length === 0 && !page.data.next && !hasSilence(page.data);
  useEffect(() => {
    if (isBeyondEnd) go(tokens.slice(0, -1));
  }, [isBeyondEnd, tokens.length]);

  const following = page.data?.next;
  return {
    page,
    pageNumber: tokens.length + 1,
    previous: tokens.length > 0 ? () => go(tokens.slice(0, -1)) : undefined,
    next: following ? () => go([...tokens, following]) : undefined,
  };
}

/** The names of the members that may have actors. */
export function useSearchedMembers(): string[] {
  const members = useCluster().members.data ?? [];
  return members.filter((member) => !hasFailed(member)).map(({ name }) => name);
}

/** Pages through a list of all members, or of `query.node`. */
export function useSearch<T>(path: string, query: Query): Pages<SearchPage<T>> {
  const all = useSearchedMembers();
  const nodes = query.node ? [String(query.node)] : all;
  const first = Object.fromEntries(nodes.map((node) => [node, ""]));
  const pages = usePages<Cursor, SearchPage<T>>(
    JSON.stringify([path, query, nodes]),
    (get, cursor = first) => searchMembers<T>(get, path, query, cursor),
    { intervalMs: 3_000, isScan: true },
  );
  return nodes.length > 0 ? pages : { ...pages, page: {} };
}

/** Pages through a list that all members share: one of the database, or the replicated keys. */
export function useStoredPages<T>(path: string, query: Query): Pages<List<T>> {
  return usePages<string, List<T>>(
    JSON.stringify([path, query]),
    (get, token = "") => readPage<T>(get, path, query, token, ROWS_PER_PAGE),
    { intervalMs: 5_000, isStoreScan: true },
  );
}

/**
 * Pages through a list whose resource has no tokens, but returns its first `limit` items, up to `maxLimit`. So a later
 * page reads the earlier ones too.
 */
export function useLimitedPages<Page extends { items: unknown[] }>(
  inputs: unknown[],
  load: (get: Get, limit: number) => Promise<Page>,
  { size = ROWS_PER_PAGE, maxLimit, ...options }: PollOptions & { size?: number; maxLimit: number },
): Pages<Page & { next?: number }> {
  return usePages<number, Page & { next?: number }>(
    JSON.stringify(inputs),
    async (get, begin = 0) => {
      const end = begin + size;
      const all = await load(get, Math.min(end + 1, maxLimit));
      return { ...all, items: all.items.slice(begin, end), next: all.items.length > end ? end : undefined };
    },
    options,
  );
}
