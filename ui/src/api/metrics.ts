import { kindKey } from "./address";
import type { Get } from "./client";
import { gatherFrom, type Gathered } from "./gather";

/**
 * The metrics of one member by name, summed over their labels. The buckets of a histogram are "NAME_bucket 0.025", and
 * requests are also counted by the class of their status, as "NAME 5xx".
 */
export type Values = Map<string, number>;

/** The metrics of one member. `kinds` has the series with the label `kind` again, by `kindKey`. */
export interface Reading {
  node: string;
  values: Values;
  kinds: Map<string, Values>;
}

function parse(node: string, text: string): Reading {
  const reading: Reading = { node, values: new Map(), kinds: new Map() };
  for (const [, name = "", labels = "", value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
    const pairs = [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)];
    const label = (key: string) => pairs.find((pair) => pair[1] === key)?.[2]?.replace(/\\(["\\])/g, "$1");
    // Health checks are not calls.
    if (/^\/\w+z$/.test(label("route") ?? "")) continue;
    const [bound, code, kind] = [label("le"), label("code"), label("kind")];
    const sums = [reading.values];
    if (kind !== undefined) {
      const ofKind = reading.kinds.get(kindKey(kind)) ?? new Map();
      reading.kinds.set(kindKey(kind), ofKind);
      sums.push(ofKind);
    }
    const add = (key: string) => sums.forEach((sum) => sum.set(key, (sum.get(key) ?? 0) + Number(value)));
    add(bound ? `${name} ${bound}` : name);
    if (code && !bound) add(`${name} ${code[0]}xx`);
  }
  return reading;
}

/** Reads some families of metrics from one member, or from "all". */
export async function readMetrics(get: Get, nodes: string, names: string[]): Promise<Gathered<Reading>> {
  const { items, silent } = await gatherFrom<string>(get, nodes, "/metrics", { names: names.join() });
  return { items: items.map(({ node, document }) => parse(node, document)), silent };
}

/** Estimates a quantile of a histogram as Prometheus does. Returns nothing if the histogram is empty. */
export function quantile(values: Values, histogram: string, share: number): number | undefined {
  const rank = share * (values.get(`${histogram}_bucket +Inf`) ?? 0);
  if (rank === 0) return undefined;
  const buckets = [...values]
    .filter(([key]) => key.startsWith(`${histogram}_bucket `) && !key.endsWith("Inf"))
    .map(([key, count]) => ({ bound: Number(key.split(" ")[1]), count }))
    .sort((a, b) => a.bound - b.bound);
  let below = { bound: 0, count: 0 };
  for (const { bound, count } of buckets) {
    if (count >= rank)
      return below.bound + ((bound - below.bound) * (rank - below.count)) / (count - below.count);
    below = { bound, count };
  }
  return below.bound;
}
