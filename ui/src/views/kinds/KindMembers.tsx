import {
  ACTORS,
  FAILED_ACTIVATIONS,
  FAILURES,
  GRAINS,
  HANDLED,
  MAX_KINDS,
  RESTARTS,
  seriesOfKind,
  totalOfKind,
} from "../../api/kinds";
import type { Trend } from "../../api/trend";
import type { Member } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Table, type Column } from "../../components/Table";
import { hasFailed, useCluster } from "../../state/cluster";
import type { Polled } from "../../state/poll";
import { href } from "../../state/route";
import { count, UNKNOWN } from "../../text/format";
import { appVersionColumns } from "../members/AppVersions";
import { nodeZoneColumns } from "../members/Work";

interface Props {
  name: string;
  isGrain: boolean;
  /** The members that have not registered the kind. */
  lacking: string[];
  trend: Polled<Trend>;
}

export function KindMembers({ name, isGrain, lacking, trend }: Props) {
  const members = useCluster().members.data?.filter((member) => !hasFailed(member)) ?? [];
  const readings = trend.data?.latest ?? [];
  const on = (member: Member, ...families: string[]) =>
    totalOfKind(
      readings.filter(({ node }) => node === member.name),
      name,
      ...families,
    );
  const counter = (title: string, family: string): Column<Member> => ({
    title,
    kind: "number",
    cell: (member) => count(on(member, family)),
  });
  const total = totalOfKind(readings, name, ACTORS, GRAINS);

  const columns: Column<Member>[] = [
    {
      title: "Member",
      cell: (member) => (
        <span class="badges">
          <span class="name">
            <MemberLink name={member.name} />
          </span>
          {member.state !== "active" && <Badge text={member.state} />}
          {lacking.includes(member.name) && <Badge text="not registered" />}
        </span>
      ),
    },
    ...nodeZoneColumns(members),
    ...appVersionColumns(members),
    {
      title: "Active",
      kind: "number",
      cell: (member) => {
        const active = on(member, ACTORS, GRAINS);
        const list = href(isGrain ? "grains" : "actors", { kind: name, node: member.name });
        return active ? <a href={list}>{count(active)}</a> : count(active);
      },
    },
    {
      title: "Share",
      cell: (member) => {
        const active = on(member, ACTORS, GRAINS);
        if (active === undefined || !total) return UNKNOWN;
        return (
          <span class="load">
            <progress value={active / total} aria-label="Share" />
            {Math.round((100 * active) / total)} %
          </span>
        );
      },
    },
    counter("Processed", HANDLED),
    counter("Failures", FAILURES),
    counter("Restarts", RESTARTS),
    ...(isGrain ? [counter("Failed activations", FAILED_ACTIVATIONS)] : []),
  ];
  return (
    <Card title="Where it runs" command={["kinds", name]}>
      <Loaded from={trend}>
        {() => <Table rows={members} rowKey={({ id }) => id} columns={columns} empty="No members." />}
      </Loaded>
      {readings.some((reading) => !seriesOfKind(reading, name)) && (
        <p class="footnote">
          Some figures are unknown, because a member reports only its {MAX_KINDS} largest kinds.
        </p>
      )}
    </Card>
  );
}
