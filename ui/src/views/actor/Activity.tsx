import { useMemo } from "preact/hooks";
import type { Metrics } from "../../api/types";
import { Sparkline } from "../../components/Sparkline";
import { Stat } from "../../components/Stat";
import { useHistory } from "../../state/history";
import { count, plural } from "../../text/format";

export function Activity({ metrics }: { metrics: Metrics }) {
  const rows = useMemo(() => [metrics], [metrics]);
  const rates = useHistory(
    rows,
    () => "rate",
    (row) => row.ratePerSecond ?? 0,
  );
  const depths = useHistory(
    rows,
    () => "mailbox",
    (row) => row.mailbox ?? 0,
  );
  return (
    <dl class="stats">
      <Stat title="Messages/s" value={count(metrics.ratePerSecond)}>
        <Sparkline values={rates(metrics)} />
      </Stat>
      <Stat title="Mailbox" value={count(metrics.mailbox)}>
        <Sparkline values={depths(metrics)} />
      </Stat>
      <Stat title="Processed" value={count(metrics.processed)}>
        since its start
      </Stat>
      <Stat title="Failures" value={count(metrics.failures)}>
        {plural(metrics.restarts, "restart")}
      </Stat>
    </dl>
  );
}
