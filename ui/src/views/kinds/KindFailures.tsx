import { kindKey, splitGrainId } from "../../api/address";
import type { Get } from "../../api/client";
import { gather } from "../../api/gather";
import { absentIf } from "../../api/problem";
import type { List, QuarantinedActor, TopRow } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Table, type Column } from "../../components/Table";
import { AddressLink } from "../../components/TargetLink";
import { usePoll } from "../../state/poll";
import { count } from "../../text/format";
import { largestFirst } from "../../text/order";
import { QUARANTINE_COLUMNS } from "../actors/Quarantine";
import { MessageTable } from "../durable/MessageTable";

const ROWS = 10;
// The ranking cannot be restricted to a kind, so each member sends more rows than are shown.
const RANKED = 100;
const WINDOW_MS = 250;

const COLUMNS: Column<TopRow>[] = [
  { title: "Name", kind: "prose", cell: (row) => <AddressLink address={row.address} /> },
  { title: "State", cell: (row) => <Badge text={row.state} /> },
  { title: "Member", cell: (row) => <MemberLink name={row.node} /> },
  { title: "Processed", kind: "number", cell: (row) => count(row.metrics.processed) },
  { title: "Failures", kind: "number", cell: (row) => count(row.metrics.failures) },
  { title: "Restarts", kind: "number", cell: (row) => count(row.metrics.restarts) },
];

async function findFailures(get: Get, name: string) {
  const isOfKind = ({ actorKind = "" }) => kindKey(actorKind) === kindKey(name);
  const [{ items, silent }, quarantine] = await Promise.all([
    gather<List<TopRow>>(get, "/v1/top", { by: "failures", rows: RANKED, windowMs: WINDOW_MS }),
    // A standalone node has no quarantine.
    get<List<QuarantinedActor>>("/v1/quarantine").catch(absentIf(501)),
  ]);
  const rankings = items.map((list) => list.items.filter(({ metrics }) => metrics.failures > 0));
  return {
    failing: rankings
      .flat()
      .filter(isOfKind)
      .sort(largestFirst(({ metrics }) => metrics.failures)),
    isTruncated: rankings.some(({ length }) => length === RANKED),
    quarantined: quarantine?.items.filter(isOfKind) ?? [],
    silent,
  };
}

export function KindFailures({ name, isDurable }: { name: string; isDurable: boolean }) {
  const failures = usePoll((get) => findFailures(get, name), [name], { intervalMs: 5_000, isScan: true });
  const quarantined = failures.data?.quarantined ?? [];
  return (
    <>
      <Card title="Failures" command={["top", "--sort", "failures"]}>
        <Loaded from={failures}>
          {({ failing, isTruncated }) => (
            <>
              <Table
                rows={failing}
                pageSize={ROWS}
                rowKey={({ address }) => address}
                columns={COLUMNS}
                empty={isTruncated ? "None was found." : "No active actor or grain of this kind has failed."}
              />
              {isTruncated && (
                <p class="footnote">
                  Only the {RANKED} actors and grains with the most failures on each member were searched.
                </p>
              )}
            </>
          )}
        </Loaded>
      </Card>
      {quarantined.length > 0 && (
        <Card title="Quarantine" command={["quarantine", "list"]}>
          <Table rows={quarantined} rowKey={({ name }) => name} columns={QUARANTINE_COLUMNS} empty="None." />
        </Card>
      )}
      {isDurable && (
        <Card title="Failed durable messages" command={["state", "messages", "--failed"]}>
          <MessageTable
            key={name}
            query={{ failed: true }}
            isShown={({ to }) => kindKey(splitGrainId(to)[0]) === kindKey(name)}
            empty="None."
          />
        </Card>
      )}
    </>
  );
}
