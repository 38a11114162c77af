import { useState } from "preact/hooks";
import { ActionButton } from "../../actions/ActionButton";
import { mailboxPath, purge } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import type { Target } from "../../api/address";
import type { Mailbox, WaitingMessage } from "../../api/types";
import { Card } from "../../components/Card";
import { Checkbox } from "../../components/Checkbox";
import { Message } from "../../components/Json";
import { Loaded } from "../../components/Loaded";
import { Pager } from "../../components/Pager";
import { Table, type Column } from "../../components/Table";
import { AddressLink } from "../../components/TargetLink";
import { useCluster } from "../../state/cluster";
import { hasRole } from "../../state/identity";
import { useLimitedPages } from "../../state/search";
import { count, duration, UNKNOWN } from "../../text/format";

const PAGE_SIZE = 20;
const MAX_LIMIT = 1_000;

const COLUMNS: Column<WaitingMessage>[] = [
  {
    title: "Message",
    kind: "prose",
    cell: ({ type, message }) => <Message type={type} contents={message} />,
  },
  { title: "Sent as", cell: ({ ask }) => (ask ? "ask" : "tell") },
  { title: "From", kind: "prose", cell: ({ from }) => (from ? <AddressLink address={from} /> : UNKNOWN) },
  { title: "Position", kind: "number", cell: ({ position }) => count(position) },
  { title: "Waited at least", kind: "number", cell: ({ ageSeconds }) => duration(ageSeconds) },
];

function PurgeDialog({ target, type }: { target: Target; type?: string }) {
  const [acceptsLosses, setAcceptsLosses] = useState(false);
  return (
    <Confirm
      verb="Purge"
      subject={`the mailbox of ${target.grain ?? target.actor}`}
      change={purge(target, type, acceptsLosses)}
    >
      <p class="muted">
        {type ? (
          <>
            The waiting messages of the type <code>{type}</code>
          </>
        ) : (
          "All waiting messages"
        )}{" "}
        become dead letters. Waiting asks fail.
      </p>
      <Checkbox checked={acceptsLosses} onChange={setAcceptsLosses}>
        Accept the loss of messages that cannot be replayed
      </Checkbox>
    </Confirm>
  );
}

const typeColumns = (target: Target): Column<Mailbox["byType"][number]>[] => [
  { title: "Type", kind: "prose", cell: ({ type }) => <code>{type}</code> },
  { title: "Waiting", kind: "number", cell: (row) => count(row.count) },
  {
    title: "Actions",
    kind: "buttons",
    cell: ({ type }) => (
      <ActionButton label="Purge this type" opens={<PurgeDialog target={target} type={type} />} />
    ),
  },
];

function Waiting({ target }: { target: Target }) {
  const bodies = hasRole(useCluster().role, "operator");
  const pages = useLimitedPages(
    [target],
    (get, limit) => get<Mailbox>(mailboxPath(target), { limit, bodies }),
    // The actor counts all of its messages for each request, so a long mailbox is read less often.
    { size: PAGE_SIZE, maxLimit: MAX_LIMIT, intervalMs: 3_000, isStoreScan: true },
  );
  const isCut = (pages.page.data?.total ?? 0) > MAX_LIMIT;
  return (
    <>
      <Loaded from={pages.page}>
        {({ items, byType }) => (
          <>
            {byType.length > 0 && (
              <>
                <Table rows={byType} rowKey={({ type }) => type} columns={typeColumns(target)} empty="" />
                <h3>In the order of delivery</h3>
              </>
            )}
            <Table
              rows={items}
              rowKey={({ position }) => String(position)}
              columns={COLUMNS}
              empty="No message is waiting."
            />
          </>
        )}
      </Loaded>
      <Pager pages={pages} note={isCut ? `The node lists the first ${count(MAX_LIMIT)}.` : undefined} />
    </>
  );
}

/** Reading a mailbox interrupts its actor, so an empty one is not read. */
export function MailboxCard({ target, depth }: { target: Target; depth: number }) {
  return (
    <Card
      title="Mailbox"
      command={["mailbox", "list", target.grain ?? target.actor]}
      action={depth > 0 && <ActionButton label="Purge" opens={<PurgeDialog target={target} />} />}
    >
      {depth > 0 ? <Waiting target={target} /> : <p class="empty">No message is waiting.</p>}
    </Card>
  );
}
