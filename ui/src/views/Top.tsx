import { gatherList } from "../api/gather";
import type { TopRow } from "../api/types";
import { Card } from "../components/Card";
import { ChoiceFilter } from "../components/Filters";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Sparkline } from "../components/Sparkline";
import { Table, type Column } from "../components/Table";
import { AddressLink } from "../components/TargetLink";
import { useHistory } from "../state/history";
import { usePoll } from "../state/poll";
import type { Parameters } from "../state/route";
import { brief, count, duration } from "../text/format";
import { largestFirst } from "../text/order";

const ROWS = 20;
// Only the first request waits for the window. Later rates cover the time since the previous request.
const WINDOW_MS = 250;

const RANKINGS = [
  { by: "rate", title: "By messages per second", value: (row: TopRow) => row.ratePerSecond },
  { by: "work", title: "By work", value: (row: TopRow) => row.workers ?? 0 },
  { by: "mailbox", title: "By mailbox", value: (row: TopRow) => row.metrics.mailbox ?? 0 },
  { by: "latency", title: "By waiting time", value: (row: TopRow) => row.waitSeconds ?? 0 },
  { by: "processed", title: "By processed messages", value: (row: TopRow) => row.metrics.processed },
  { by: "restarts", title: "By restarts", value: (row: TopRow) => row.metrics.restarts },
  { by: "failures", title: "By failures", value: (row: TopRow) => row.metrics.failures },
] as const;

export function Top(parameters: Parameters) {
  const { by, value } = RANKINGS.find((ranking) => ranking.by === parameters.by) ?? RANKINGS[0];
  const top = usePoll(
    (get) => gatherList(get, "/v1/top", { by, rows: ROWS, windowMs: WINDOW_MS }, largestFirst(value)),
    [by],
    { isScan: true },
  );
  const history = useHistory(top.data?.items, top.followsGap, (row) => row.address, value);
  const columns: Column<TopRow>[] = [
    { title: "Name", kind: "prose", cell: (row) => <AddressLink address={row.address} /> },
    { title: "Member", cell: (row) => <MemberLink name={row.node} /> },
    { title: "Trend", cell: (row) => <Sparkline values={history(row)} /> },
    { title: "Per second", kind: "number", cell: (row) => count(row.ratePerSecond) },
    { title: "Workers", kind: "number", cell: (row) => brief(row.workers) },
    { title: "Mailbox", kind: "number", cell: (row) => count(row.metrics.mailbox) },
    { title: "Wait", kind: "number", cell: (row) => duration(row.waitSeconds) },
    { title: "Processed", kind: "number", cell: (row) => count(row.metrics.processed) },
    { title: "Restarts", kind: "number", cell: (row) => count(row.metrics.restarts) },
    { title: "Failures", kind: "number", cell: (row) => count(row.metrics.failures) },
  ];
  return (
    <Page title="Top" summary="The busiest actors and grains of all members.">
      <Card title={`Top ${ROWS}`} command={["top", "--sort", by]}>
        <div class="filters">
          <ChoiceFilter name="by" label="Order" choices={RANKINGS.map(({ by, title }) => [by, title])} />
        </div>
        <Loaded from={top}>
          {({ items }) => (
            <Table
              rows={items.slice(0, ROWS)}
              rowKey={(row) => row.address}
              columns={columns}
              empty="No actors are running."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
