import { ActionButton } from "../../actions/ActionButton";
import { release } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import type { List, QuarantinedActor } from "../../api/types";
import { Card } from "../../components/Card";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { usePoll } from "../../state/poll";
import { ActorsPage } from "./ActorsPage";

export const QUARANTINE_COLUMNS: Column<QuarantinedActor>[] = [
  { title: "Name", kind: "prose", cell: (actor) => <span class="name">{actor.name}</span> },
  { title: "Kind", cell: (actor) => <KindLink name={actor.actorKind} /> },
  { title: "Last crash", cell: (actor) => <Time at={actor.crashedAt} /> },
  { title: "On", cell: (actor) => actor.crashedOnName ?? actor.crashedOn },
  { title: "Cause", kind: "prose", cell: (actor) => actor.cause },
  {
    title: "Actions",
    kind: "buttons",
    cell: ({ name }) => (
      <ActionButton
        label="Release"
        opens={<Confirm verb="Release" subject={name} change={release(name)} />}
      />
    ),
  },
];

export function Quarantine() {
  const actors = usePoll((get) => get<List<QuarantinedActor>>("/v1/quarantine"), [], {
    intervalMs: 5_000,
    isScan: true,
  });
  return (
    <ActorsPage>
      <Card title="Quarantine" command={["quarantine", "list"]}>
        <Loaded from={actors}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={(actor) => actor.name}
              columns={QUARANTINE_COLUMNS}
              empty="No actor is in quarantine. An actor is quarantined after it has crashed two processes."
            />
          )}
        </Loaded>
      </Card>
    </ActorsPage>
  );
}
