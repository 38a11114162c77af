import type { Member } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Page } from "../../components/Page";
import { Table, type Column } from "../../components/Table";
import { hasFailed, useCluster } from "../../state/cluster";
import { count, duration, UNKNOWN } from "../../text/format";
import { appVersionColumns, MixedAppVersions } from "./AppVersions";
import { Datacenters } from "./Datacenters";
import { MemberActions } from "./MemberActions";
import { failure, MemberState } from "./MemberState";
import { nodeZoneColumns, WORK_COLUMNS } from "./Work";

function remarks(member: Member): string {
  const { id, name, roles, cordon, problem } = member;
  const trouble = hasFailed(member) ? failure(member) : problem;
  return [id !== name && id, roles.join(", "), cordon?.reason, trouble].filter(Boolean).join(" · ");
}

const columns = (members: Member[]): Column<Member>[] => [
  {
    title: "Member",
    cell: (member) => (
      <div>
        <span class="name">
          <MemberLink name={member.name} />
        </span>
        <small>{remarks(member)}</small>
      </div>
    ),
  },
  { title: "State", cell: (member) => <MemberState member={member} /> },
  ...nodeZoneColumns(members),
  { title: "Actors", kind: "number", cell: (member) => count(member.actors) },
  { title: "Grains", kind: "number", cell: (member) => count(member.grains) },
  ...WORK_COLUMNS,
  ...appVersionColumns(members),
  {
    title: "goaktd",
    cell: ({ version, uptimeSeconds }) => (
      <div>
        {version ?? UNKNOWN}
        {uptimeSeconds !== undefined && <small>up {duration(uptimeSeconds)}</small>}
      </div>
    ),
  },
  {
    title: "Actions",
    kind: "buttons",
    cell: (member) => <MemberActions member={member} />,
  },
];

export function Members() {
  const { members } = useCluster();
  return (
    <Page title="Members" summary="A cordoned member gets no new actors. A drain also moves its actors away.">
      <MixedAppVersions members={members.data} />
      <Card title="Members" command={["members", "-o", "wide"]}>
        <Loaded from={members}>
          {(members) => (
            <Table
              rows={members}
              rowKey={(member) => member.id}
              columns={columns(members)}
              empty="No members."
            />
          )}
        </Loaded>
      </Card>
      <Datacenters />
    </Page>
  );
}
