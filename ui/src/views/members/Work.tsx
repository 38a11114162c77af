import type { Member, Work } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { KindLink } from "../../components/KindLink";
import { Table, type Column } from "../../components/Table";
import { NameLink } from "../../components/TargetLink";
import { brief, plural, UNKNOWN } from "../../text/format";

// NodeWork::kSaturation in lib/goakt/base/metrics/work_report.h.
const SATURATION = 0.8;

export function Utilization({ work: { utilization }, label }: { work: Work; label?: string }) {
  return (
    <span class="load" title="The share of the workers' time in which they run actors">
      {label}
      <progress value={utilization} aria-label="Utilization" />
      {Math.round(100 * utilization)} %
      {utilization >= SATURATION && <Badge text="saturated" tone="warning" />}
    </span>
  );
}

export const WORK_COLUMNS: Column<Member>[] = [
  { title: "Load", kind: "number", cell: ({ work }) => brief(work?.load) },
  { title: "Busy", cell: ({ work }) => (work ? <Utilization work={work} /> : UNKNOWN) },
];

/** A cluster without zones has no such column. */
export function nodeZoneColumns(members: Member[]): Column<Member>[] {
  if (!members.some(({ nodeZone }) => nodeZone)) return [];
  return [{ title: "Node zone", cell: ({ nodeZone }) => nodeZone ?? UNKNOWN }];
}

export function Busiest({ member: { name, work } }: { member: Member }) {
  if (!work?.busiest) return null;
  return (
    <Card title="Busiest actors and grains" command={["members", name]}>
      <Table
        rows={work.busiest}
        rowKey={({ name }) => name}
        empty="No actor or grain keeps a worker busy."
        columns={[
          { title: "Name", kind: "prose", cell: ({ name }) => <NameLink name={name} /> },
          { title: "Kind", cell: ({ kind }) => <KindLink name={kind} /> },
          { title: "Workers", kind: "number", cell: ({ workers }) => brief(workers) },
        ]}
      />
      {work.busiest.length > 0 && (
        <p class="footnote">
          0.25 is a quarter of the time of one worker. The member has {plural(work.workers ?? 0, "worker")}.
        </p>
      )}
    </Card>
  );
}
