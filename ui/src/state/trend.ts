import { seriesOfKind } from "../api/kinds";
import { recordTrend, type Trend } from "../api/trend";
import { useCluster } from "./cluster";
import { usePoll, type Polled } from "./poll";

/** Polls metrics of a member, or of "all", optionally of one kind. A view that is opened again continues its earlier points. */
export function useTrend(
  nodes: string,
  names: string[],
  { isScan, kind }: { isScan?: boolean; kind?: string } = {},
): Polled<Trend> {
  const { recorders } = useCluster();
  const key = JSON.stringify([nodes, names, kind]);
  const record =
    recorders.get(key) ??
    recordTrend(nodes, names, kind ? (reading) => seriesOfKind(reading, kind) : undefined);
  recorders.set(key, record);
  return usePoll(record, [record], { intervalMs: 3_000, isScan });
}
