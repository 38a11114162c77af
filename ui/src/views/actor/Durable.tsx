import { absentIf } from "../../api/problem";
import type { List, StoredMessage, StoredState } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Json, Message } from "../../components/Json";
import { Loaded } from "../../components/Loaded";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { useCluster } from "../../state/cluster";
import { hasRole } from "../../state/identity";
import { usePoll } from "../../state/poll";
import { count, UNKNOWN } from "../../text/format";

const MAX_MESSAGES = 50;
// A node without durable kinds responds with 501.
const orNothing = absentIf(404, 501);

const COLUMNS: Column<StoredMessage>[] = [
  {
    title: "Message",
    kind: "prose",
    cell: (one) => <Message type={one.messageType} contents={one.message} />,
  },
  { title: "Reminder", cell: (one) => one.reminder ?? UNKNOWN },
  { title: "Schedule", cell: (one) => one.schedule ?? UNKNOWN },
  { title: "Due", cell: (one) => (one.due ? <Time at={one.due} /> : <Badge text="dead letter" />) },
  { title: "Failed attempts", kind: "number", cell: (one) => count(one.attempts) },
  { title: "Last error", kind: "prose", cell: (one) => one.error ?? UNKNOWN },
];

function State({ id }: { id: string }) {
  const polled = usePoll(
    async (get) => ({ stored: await get<StoredState>(path`/v1/state/actors/${id}`).catch(orNothing) }),
    [id],
  );
  return (
    <Loaded from={polled}>
      {({ stored }) =>
        stored ? (
          <div class="padded">
            <p class="muted">
              <code>{stored.type}</code>, version {count(stored.version)}
            </p>
            <Json value={stored.state} />
          </div>
        ) : (
          <p class="empty">Nothing is stored.</p>
        )
      }
    </Loaded>
  );
}

/** The state of the durable actor KIND/NAME. */
export function StoredStateCard({ id }: { id: string }) {
  const mayRead = hasRole(useCluster().role, "operator");
  return (
    <Card title="State" command={["state", "get", id]}>
      {mayRead ? <State id={id} /> : <p class="empty">Reading stored state requires the role operator.</p>}
    </Card>
  );
}

export function StoredMessagesCard({ id }: { id: string }) {
  const messages = usePoll(
    async (get) =>
      (await get<List<StoredMessage>>("/v1/state/messages", { to: id, limit: MAX_MESSAGES }).catch(
        orNothing,
      )) ?? { items: [] },
    [id],
  );
  return (
    <Card title="Durable messages and reminders" command={["state", "messages", id]}>
      <Loaded from={messages}>
        {({ items, next }) => (
          <>
            <Table
              rows={items}
              rowKey={(one) => one.id}
              columns={COLUMNS}
              empty="No message or reminder is waiting."
            />
            {next && <p class="footnote">These are the first {MAX_MESSAGES}.</p>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
