import { kindKey } from "../../api/address";
import { RESTARTS } from "../../api/kinds";
import type { Trend } from "../../api/trend";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { NameLink } from "../../components/TargetLink";
import { useCluster } from "../../state/cluster";
import type { Polled } from "../../state/poll";
import { brief } from "../../text/format";
import { largestFirst } from "../../text/order";
import { rateOf } from "../traffic/lines";
import { MessageCharts } from "../traffic/Messages";

const MAX_BUSIEST = 3;

export function KindWork({ name, trend }: { name: string; trend: Polled<Trend> }) {
  const busiest = (useCluster().members.data ?? [])
    .flatMap(({ work }) => work?.busiest ?? [])
    .filter(({ kind }) => kindKey(kind) === kindKey(name))
    .sort(largestFirst(({ workers }) => workers))
    .slice(0, MAX_BUSIEST);
  return (
    <Card title="Work" command={["metrics", "goakt_message", "--per-second"]}>
      <Loaded from={trend}>
        {({ points }) => (
          <MessageCharts points={points} besideFailures={{ label: "restarts", value: rateOf(RESTARTS) }} />
        )}
      </Loaded>
      {busiest.length > 0 && (
        <p class="footnote">
          Busiest:{" "}
          {busiest.map(({ name, workers }, i) => (
            <span key={name}>
              {i > 0 && ", "}
              <NameLink name={name} /> ({brief(workers)} workers)
            </span>
          ))}
        </p>
      )}
    </Card>
  );
}
