import type { StoredEvent } from "../../api/types";
import { Card } from "../../components/Card";
import { Message } from "../../components/Json";
import { Loaded } from "../../components/Loaded";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { useCluster } from "../../state/cluster";
import { useFollow } from "../../state/follow";
import { hasRole } from "../../state/identity";
import { count } from "../../text/format";

const MAX_EVENTS = 50;
const NO_EVENTS = "No event is stored.";

const COLUMNS: Column<StoredEvent>[] = [
  { title: "Number", cell: (event) => count(event.number) },
  { title: "Time", cell: (event) => <Time at={event.time} /> },
  {
    title: "Event",
    kind: "prose",
    cell: (event) => <Message type={event.messageType} contents={event.message} />,
  },
];

function StoredEvents({ id }: { id: string }) {
  const events = useFollow<StoredEvent>("/v1/state/events", { actor: id }, MAX_EVENTS);
  // A node without durable kinds responds with 501.
  if (events.problem?.status === 501) return <p class="empty">{NO_EVENTS}</p>;
  return (
    <Loaded from={events}>
      {(rows) => <Table rows={rows} rowKey={(event) => event.cursor} columns={COLUMNS} empty={NO_EVENTS} />}
    </Loaded>
  );
}

/** The newest events of the durable actor KIND/NAME, as it records them. */
export function StoredEventsCard({ id }: { id: string }) {
  const mayRead = hasRole(useCluster().role, "operator");
  return (
    <Card title="Recorded events" command={["state", "events", id, "--follow"]}>
      {mayRead ? <StoredEvents id={id} /> : <p class="empty">Reading events requires the role operator.</p>}
    </Card>
  );
}
