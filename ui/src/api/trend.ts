import type { Get } from "./client";
import type { Gathered, Silence } from "./gather";
import { readMetrics, type Reading, type Values } from "./metrics";

export const MAX_POINTS = 600;
// An action or a change of the members causes an extra poll. A rate over so short a time would be noise.
export const MIN_INTERVAL_MS = 1_000;
// A node that takes longer to respond has been unreachable in the meantime.
const MAX_RESPONSE_MS = 10_000;
const STARTED = "process_start_time_seconds";
const UPTIME = "goakt_uptime_seconds";

export interface Point {
  time: number;
  /** The sums over the members. They are empty in a gap. */
  values: Values;
  /** The sums of their increases per second. Missing unless every member has two consecutive readings. */
  rates?: Values;
}

export interface Trend {
  points: Point[];
  /** The readings of the last point. */
  latest: Reading[];
  silent: Silence[];
}

function sum(all: Values[]): Values {
  const total: Values = new Map();
  for (const values of all) for (const [key, value] of values) total.set(key, (total.get(key) ?? 0) + value);
  return total;
}

/** Uses the member's own clock. The readings of different processes cannot be compared, because counters begin at zero. */
function ratesOf(now: Reading, before: Reading | undefined, select: Selector): Values | undefined {
  if (!before || before.values.get(STARTED) !== now.values.get(STARTED)) return undefined;
  const seconds = (now.values.get(UPTIME) ?? 0) - (before.values.get(UPTIME) ?? 0);
  const [counters, earlier] = [select(now), select(before)];
  if (seconds <= 0 || !counters || !earlier) return undefined;
  return new Map(
    [...counters].map(([key, value]) => [key, Math.max(value - (earlier.get(key) ?? 0), 0) / seconds]),
  );
}

/** Returns the series of a member that belong in a trend, or nothing if they are unknown. */
export type Selector = (reading: Reading) => Values | undefined;

/** Adds a point to those of its earlier calls. */
export type Recorder = (get: Get, followsGap: boolean) => Promise<Trend>;

const gapAt = (time: number): Point => ({ time, values: new Map() });

/** `nodes` is a member or "all". */
export function recordTrend(
  nodes: string,
  names: string[],
  select: Selector = ({ values }) => values,
): Recorder {
  // A member that has never responded, such as one of GoAkt (Go), must not make the whole chart a gap.
  const contributors = new Set<string>();
  let previousAt = -Infinity;
  let trend: Trend = { points: [], latest: [], silent: [] };

  function pointOf(time: number, { items, silent }: Gathered<Reading>, before: Reading[]): Point {
    const values = items.flatMap((reading) => select(reading) ?? []);
    // A sum that lacks a member would look like a drop in traffic.
    const lacksMember = values.length < items.length || silent.some(({ node }) => contributors.has(node));
    if (lacksMember || items.length === 0) return gapAt(time);
    const rates = items.flatMap(
      (now) =>
        ratesOf(
          now,
          before.find(({ node }) => node === now.node),
          select,
        ) ?? [],
    );
    return { time, values: sum(values), rates: rates.length === items.length ? sum(rates) : undefined };
  }

  return async (get, followsGap) => {
    if (performance.now() - previousAt < MIN_INTERVAL_MS) return trend;
    const start = Date.now();
    const readings = await readMetrics(get, nodes, [...names, STARTED, UPTIME]);
    const time = Date.now();
    const last = trend.points.at(-1);
    const added =
      last && (followsGap || time - start > MAX_RESPONSE_MS)
        ? [gapAt((last.time + time) / 2), pointOf(time, readings, [])]
        : [pointOf(time, readings, trend.latest)];
    for (const { node } of readings.items) contributors.add(node);
    previousAt = performance.now();
    trend = {
      points: [...trend.points, ...added].slice(-MAX_POINTS),
      latest: readings.items,
      silent: readings.silent,
    };
    return trend;
  };
}
