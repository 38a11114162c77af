import { kindKey } from "./address";
import type { Reading, Values } from "./metrics";

export const ACTORS = "goakt_actors";
export const GRAINS = "goakt_grains";
export const HANDLED = "goakt_messages_processed_total";
export const FAILURES = "goakt_message_failures_total";
export const RESTARTS = "goakt_actor_restarts_total";
export const FAILED_ACTIVATIONS = "goakt_grain_activation_failures_total";
export const DURATIONS = "goakt_message_processing_seconds";

// kMaxKinds in lib/goakt/server/admin/metrics/runtime.cc.
export const MAX_KINDS = 50;
const COMBINED = "other";

/**
 * A kind that has never run on a member has no series, so its values are empty. Returns nothing if the member may have
 * combined the kind with others. The reading must include HANDLED.
 */
export function seriesOfKind({ kinds }: Reading, kind: string): Values | undefined {
  const values: Values = kinds.get(kindKey(kind)) ?? new Map();
  const hasCombined = [...kinds.values()].filter((one) => one.has(HANDLED)).length > MAX_KINDS;
  return hasCombined && (!values.has(HANDLED) || kindKey(kind) === COMBINED) ? undefined : values;
}

/** Adds up families of a kind over members. Returns nothing without readings, or if a summand is unknown. */
export function totalOfKind(readings: Reading[], kind: string, ...families: string[]): number | undefined {
  if (readings.length === 0) return undefined;
  let total = 0;
  for (const reading of readings) {
    const values = seriesOfKind(reading, kind);
    if (!values) return undefined;
    for (const family of families) total += values.get(family) ?? 0;
  }
  return total;
}
