import { useMemo } from "preact/hooks";
import type { Metrics } from "../../api/types";
import { Sparkline } from "../../components/Sparkline";
import { Stat } from "../../components/Stat";
import { useHistory } from "../../state/history";
import { count, plural } from "../../text/format";

export function Activity({ metrics, followsGap }: { metrics: Metrics; followsGap?: boolean }) {
  const rows = useMemo(() => [metrics], [metrics]);
  const rates = useHistory(
    rows,
    followsGap,
    () => "rate",
    (row) => row.ratePerSecond,
  );
  const depths = useHistory(
    rows,
    followsGap,
    () => "mailbox",
    (row) => row.mailbox,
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
