import { seriesOfKind } from "../api/kinds";
import { recordTrend, type Recorder, type Trend } from "../api/trend";
import { useCluster } from "./cluster";
import { usePoll, type Polled } from "./poll";

/** Polls metrics of a member, or of "all", optionally of one kind. A view that is opened again continues its earlier points. */
export function useTrend(
  nodes: string,
  names: string[],
  { isScan, kind }: { isScan?: boolean; kind?: string } = {},
): Polled<Trend> {
  return useRecorder(
    JSON.stringify([nodes, names, kind]),
    () => recordTrend(nodes, names, kind ? (reading) => seriesOfKind(reading, kind) : undefined),
    isScan,
  );
}

/** Polls the recorder with this key, which `create` makes at its first use. */
export function useRecorder(key: string, create: () => Recorder, isScan?: boolean): Polled<Trend> {
  const { recorders } = useCluster();
  const record = recorders.get(key) ?? create();
  recorders.set(key, record);
  return usePoll(record, [record], { intervalMs: 3_000, isScan });
}
