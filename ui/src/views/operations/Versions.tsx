import type { Point } from "../../api/trend";
import type { Kind, List, VersionOutcomes } from "../../api/types";
import { recordVersions, seriesOf } from "../../api/versions";
import { Card } from "../../components/Card";
import { Chart } from "../../components/Chart";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { Table, type Column } from "../../components/Table";
import { usePoll } from "../../state/poll";
import { useRecorder } from "../../state/trend";
import { brief, count, plural } from "../../text/format";
import { byText } from "../../text/order";

const percent = (share: number) => (share > 0 && share < 0.0001 ? "< 0.01 %" : `${brief(100 * share)} %`);

/** A new version gets only a small part of the work, so its share of failures is what can be compared. */
const failedShare =
  (version: string) =>
  ({ rates }: Point) => {
    const [handled = 0, failures = 0] = (["handled", "failures"] as const).map((counter) =>
      rates?.get(seriesOf(counter, version)),
    );
    // A failed start is a failure without a message.
    return handled + failures > 0 ? failures / Math.max(handled, failures) : undefined;
  };

function Charts({ points }: { points: Point[] }) {
  const versions = [...new Set(points.flatMap(({ values }) => [...values.keys()]))].sort(byText(String));
  if (versions.length === 0) return <p class="empty">No member reports its failures.</p>;
  const top = Math.max(
    ...versions.flatMap((version) => points.map((point) => failedShare(version)(point) ?? 0)),
  );
  const latest = points.at(-1);
  return (
    <div class="charts">
      {versions.map((version) => (
        <Chart
          key={version}
          title={version ? `Version ${version}` : "No version"}
          points={points}
          format={percent}
          isBad
          sharedTop={top}
          lines={[{ label: "of messages fail", value: failedShare(version) }]}
          note={`${plural(latest?.values.get(version) ?? 0, "member")} · ${brief(latest?.rates?.get(seriesOf("handled", version)))} messages/s`}
        />
      ))}
    </div>
  );
}

export function FailureCharts() {
  const trend = useRecorder("versions", recordVersions, true);
  return (
    <Card title="Failures of each version" command={["members", "-o", "wide"]}>
      <Loaded from={trend}>{({ points }) => <Charts points={points} />}</Loaded>
    </Card>
  );
}

type Row = VersionOutcomes & { kind: string };

const COLUMNS: Column<Row>[] = [
  {
    title: "Kind",
    cell: ({ kind }) => (
      <span class="name">
        <KindLink name={kind} />
      </span>
    ),
  },
  { title: "Version", cell: ({ version }) => version },
  { title: "Handled", kind: "number", cell: ({ handled }) => count(handled) },
  {
    title: "Failures",
    kind: "number",
    cell: ({ failures, failureRatio }) =>
      count(failures) + (failureRatio ? ` (${percent(failureRatio)})` : ""),
  },
  { title: "Restarts", kind: "number", cell: ({ restarts }) => count(restarts) },
  { title: "Suspended", kind: "number", cell: ({ suspended }) => count(suspended) },
  { title: "Hanging", kind: "number", cell: ({ hanging }) => count(hanging) },
  { title: "Last error", kind: "prose", cell: ({ lastError }) => lastError },
];

export function KindsByVersion() {
  const kinds = usePoll((get) => get<List<Kind>>("/v1/kinds", { outcomes: true }), [], {
    intervalMs: 5_000,
    isScan: true,
  });
  return (
    <Card title="Kinds, since each member started" command={["kinds"]}>
      <Loaded from={kinds}>
        {({ items }) => (
          <Table
            rows={items.flatMap(({ name, versions = [] }) =>
              versions.map((outcomes) => ({ ...outcomes, kind: name })),
            )}
            rowKey={({ kind, version }) => `${kind} ${version}`}
            columns={COLUMNS}
            empty="No kind has run yet."
          />
        )}
      </Loaded>
    </Card>
  );
}
