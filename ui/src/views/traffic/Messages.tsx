import { DURATIONS, FAILURES, HANDLED } from "../../api/kinds";
import type { Point } from "../../api/trend";
import { Card } from "../../components/Card";
import { Chart, type Line } from "../../components/Chart";
import { Loaded } from "../../components/Loaded";
import { useTrend } from "../../state/trend";
import { brief, latency } from "../../text/format";
import { nodeFlags, percentiles, rateOf } from "./lines";

const DEAD_LETTERS = "goakt_dead_letters_total";

/** `besideFailures` is the second line of the chart of failures. */
export function MessageCharts({ points, besideFailures }: { points: Point[]; besideFailures: Line }) {
  const latest = points.at(-1)?.values;
  const isUntimed = latest?.get(HANDLED) && !latest.has(`${DURATIONS}_count`);
  return (
    <div class="charts">
      <Chart
        title="Messages"
        points={points}
        format={brief}
        lines={[{ label: "per second", value: rateOf(HANDLED) }]}
      />
      <Chart
        title="Failures"
        points={points}
        format={brief}
        isBad
        lines={[{ label: "per second", value: rateOf(FAILURES) }, besideFailures]}
      />
      <Chart
        title="Time in handlers"
        points={points}
        format={latency}
        lines={percentiles(DURATIONS)}
        note={isUntimed ? "requires system.metrics" : undefined}
      />
    </div>
  );
}

/** The messages that the actors and grains of a member, or of "all", handle. */
export function Messages({ nodes }: { nodes: string }) {
  const trend = useTrend(nodes, [HANDLED, FAILURES, DEAD_LETTERS, DURATIONS], { isScan: true });
  return (
    <Card
      title="Messages of actors and grains"
      command={["metrics", "goakt_message", "--per-second", ...nodeFlags(nodes)]}
    >
      <Loaded from={trend}>
        {({ points }) => (
          <MessageCharts
            points={points}
            besideFailures={{ label: "dead letters", value: rateOf(DEAD_LETTERS) }}
          />
        )}
      </Loaded>
    </Card>
  );
}
