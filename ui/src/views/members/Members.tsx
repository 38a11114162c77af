import { ActionButton } from "../../actions/ActionButton";
import { maintain } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import { MaintenanceDialog } from "../../actions/MaintenanceDialog";
import type { Member } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Page } from "../../components/Page";
import { Table, type Column } from "../../components/Table";
import { isUnreachable, useCluster } from "../../state/cluster";
import { count, duration, UNKNOWN } from "../../text/format";
import { Datacenters } from "./Datacenters";
import { Load, MemberState } from "./MemberState";

function Maintenance({ member: { id, state } }: { member: Member }) {
  return (
    <span class="buttons">
      {state === "active" ? (
        <ActionButton label="Cordon" opens={<MaintenanceDialog verb="Cordon" node={id} />} />
      ) : (
        <ActionButton
          label="Uncordon"
          opens={<Confirm verb="Uncordon" subject={id} change={maintain("uncordon", id)} />}
        />
      )}
      <ActionButton label="Drain" opens={<MaintenanceDialog verb="Drain" node={id} />} />
    </span>
  );
}

const COLUMNS: Column<Member>[] = [
  {
    title: "Member",
    cell: ({ id, roles, problem, cordon }) => (
      <div>
        <span class="name">{id}</span>
        <small>{[roles.join(", "), cordon?.reason, problem].filter(Boolean).join(" · ")}</small>
      </div>
    ),
  },
  { title: "State", cell: (member) => <MemberState member={member} /> },
  { title: "Actors", kind: "number", cell: (member) => count(member.actors) },
  { title: "Grains", kind: "number", cell: (member) => count(member.grains) },
  { title: "Load", cell: (member) => <Load share={member.load} /> },
  { title: "Version", cell: (member) => member.version ?? UNKNOWN },
  { title: "Uptime", cell: (member) => duration(member.uptimeSeconds) },
  {
    title: "Actions",
    kind: "buttons",
    cell: (member) => !isUnreachable(member) && <Maintenance member={member} />,
  },
];

export function Members() {
  return (
    <Page title="Members" summary="A cordoned member gets no new actors. A drain also moves its actors away.">
      <Card title="Members" command={["members", "-o", "wide"]}>
        <Loaded from={useCluster().members}>
          {(members) => (
            <Table rows={members} rowKey={(member) => member.id} columns={COLUMNS} empty="No members." />
          )}
        </Loaded>
      </Card>
      <Datacenters />
    </Page>
  );
}
