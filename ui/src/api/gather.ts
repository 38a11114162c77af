import type { Get } from "./client";
import type { List, ProblemDocument } from "./types";
import type { Query } from "./url";

export interface Silence {
  node: string;
  reason: string;
}

/** What the members have responded, and which of them have not. */
export interface Gathered<T> {
  items: T[];
  silent: Silence[];
}

/** Reads a document from all members. */
export async function gather<T>(
  get: Get,
  path: string,
  query?: Query,
): Promise<Gathered<T & { node: string }>> {
  type Response = { node: string; document?: T; problem?: ProblemDocument };
  const { items } = await get<List<Response>>(path, { ...query, nodes: "all" });
  return {
    items: items.flatMap(({ node, document }) => (document ? [{ ...document, node }] : [])),
    silent: items.flatMap(({ node, problem }) => (problem ? [{ node, reason: problem.detail }] : [])),
  };
}

/** Reads a list from all members, and joins the lists in the given order. */
export async function gatherList<T>(
  get: Get,
  path: string,
  query: Query,
  order: (a: T, b: T) => number,
): Promise<Gathered<T>> {
  const { items, silent } = await gather<List<T>>(get, path, query);
  return { items: items.flatMap((list) => list.items).sort(order), silent };
}
