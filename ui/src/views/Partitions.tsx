import type { List, Partition } from "../api/types";
import { Card } from "../components/Card";
import { Loaded } from "../components/Loaded";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { usePoll } from "../state/poll";
import { count } from "../text/format";
import { byText } from "../text/order";

// The number of classes `owner-N` in charts.css.
const COLORS = 8;

const isMoving = (partition: Partition) => partition.movingFrom.length > 0;

function describe({ id, owner, movingFrom }: Partition): string {
  return `Partition ${id} on ${owner}${movingFrom.length > 0 ? `, moving from ${movingFrom.join(", ")}` : ""}`;
}

function Ownership({ partitions }: { partitions: Partition[] }) {
  const owners = [...new Set(partitions.flatMap(({ owner, backups }) => [owner, ...backups]))].sort(
    byText(String),
  );
  const color = (owner: string) => `square owner-${owners.indexOf(owner) % COLORS}`;
  const number = (matches: (partition: Partition) => boolean) => count(partitions.filter(matches).length);
  const columns: Column<string>[] = [
    {
      title: "Member",
      cell: (member) => (
        <span class="name">
          <span class={color(member)} /> {member}
        </span>
      ),
    },
    { title: "Owns", kind: "number", cell: (member) => number(({ owner }) => owner === member) },
    {
      title: "Backs up",
      kind: "number",
      cell: (member) => number(({ backups }) => backups.includes(member)),
    },
    {
      title: "Moving in",
      kind: "number",
      cell: (member) => number((one) => one.owner === member && isMoving(one)),
    },
    {
      title: "Moving out",
      kind: "number",
      cell: (member) => number(({ movingFrom }) => movingFrom.includes(member)),
    },
  ];
  return (
    <>
      <div class="squares" role="img" aria-label="The owner of each partition. The table has the totals.">
        {partitions.map((one) => (
          <span
            key={one.id}
            class={`${color(one.owner)} ${isMoving(one) ? "moving" : ""}`}
            title={describe(one)}
          />
        ))}
      </div>
      <Table rows={owners} rowKey={String} columns={columns} empty="No partition has an owner yet." />
    </>
  );
}

export function Partitions() {
  const partitions = usePoll((get) => get<List<Partition>>("/v1/partitions"), [], {
    intervalMs: 4_000,
    isScan: true,
  });
  return (
    <Page
      title="Partitions"
      summary="The distributed map, which holds the actor registry. Moving partitions are round."
    >
      <Card title="Owners" command={["cluster", "partitions"]}>
        <Loaded from={partitions}>{({ items }) => <Ownership partitions={items} />}</Loaded>
      </Card>
    </Page>
  );
}
