import { useState } from "preact/hooks";
import { ActionButton } from "../../actions/ActionButton";
import { Confirm } from "../../actions/Confirm";
import { cancelReminder, dropMessage, retryMessage } from "../../actions/repair";
import type { StoredMessage } from "../../api/durable";
import type { Query } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Checkbox } from "../../components/Checkbox";
import { Message } from "../../components/Json";
import { Pager } from "../../components/Pager";
import { Table, type Column } from "../../components/Table";
import { TargetLink } from "../../components/TargetLink";
import { Time } from "../../components/Time";
import { useStoredPages } from "../../state/search";
import { count, UNKNOWN } from "../../text/format";
import { Stored } from "./DurablePage";

// The end of a time to live and the position of a projection are removed only with their state.
const PARTS_OF_STATE = ["expiry", "position"];

function origin(row: StoredMessage): string | undefined {
  if (row.of === "activity") return `activity ${row.name}`;
  if (row.reminder) return [`reminder ${row.reminder}`, row.schedule].filter(Boolean).join(", ");
  return row.from && `from ${row.from}`;
}

function Next({ row }: { row: StoredMessage }) {
  if (!row.due) return <Badge text="dead letter" />;
  return row.activity?.running ? <Badge text="running" /> : <Time at={row.due} />;
}

/** Reminders and activities are removed by name, because their ids change. */
function Removal({ row }: { row: StoredMessage }) {
  const { id, to, of, name = "", reminder } = row;
  const [label, verb, subject, effect] = !reminder
    ? ["Drop", "Drop", id, "The message is lost, and its sender is not told."]
    : of !== "activity"
      ? ["Cancel", "Cancel reminder", reminder, "The reminder does not occur again."]
      : ["Drop", "Drop activity", name, "The grain gets no outcome, so a saga stays at this step."];
  const dialog = (
    <Confirm verb={verb} subject={subject} change={reminder ? cancelReminder(to, reminder) : dropMessage(id)}>
      <p class="muted">
        {effect} If {to} is active, it restarts.
      </p>
    </Confirm>
  );
  return <ActionButton label={label} role="admin" opens={dialog} />;
}

function RetryDialog({ row }: { row: StoredMessage }) {
  const [isForced, setForced] = useState(false);
  return (
    <Confirm verb="Retry" subject={row.id} change={retryMessage(row.id, isForced)}>
      {!row.due && row.maxAttempts !== undefined && (
        <Checkbox checked={isForced} onChange={setForced}>
          The sender has neither undone nor repeated it
        </Checkbox>
      )}
    </Confirm>
  );
}

function Buttons({ row }: { row: StoredMessage }) {
  return (
    <div class="buttons">
      {row.error && !row.activity?.running && (
        <ActionButton label="Retry" opens={<RetryDialog row={row} />} />
      )}
      {!PARTS_OF_STATE.includes(row.of) && <Removal row={row} />}
    </div>
  );
}

const RECEIVER: Column<StoredMessage> = {
  title: "Grain",
  kind: "prose",
  cell: ({ to }) => <TargetLink target={{ grain: to }} />,
};

const COLUMNS: Column<StoredMessage>[] = [
  {
    title: "Message",
    kind: "prose",
    cell: (row) => (
      <>
        <Message type={row.activity?.kind ?? row.messageType} contents={row.message} />
        <small>{origin(row)}</small>
      </>
    ),
  },
  { title: "Due", cell: (row) => <Next row={row} /> },
  {
    title: "Failures",
    kind: "number",
    cell: ({ attempts, maxAttempts = 0 }) =>
      count(attempts) + (maxAttempts >= Math.max(attempts, 1) ? ` of ${count(maxAttempts)}` : ""),
  },
  { title: "Last error", kind: "prose", cell: ({ error }) => error ?? UNKNOWN },
  { title: "Actions", kind: "buttons", cell: (row) => <Buttons row={row} /> },
];

interface Props {
  /** Of GET /v1/state/messages. */
  query: Query;
  empty: string;
  /** The page is that of the receiver. */
  omitsReceiver?: boolean;
  isShown?: (row: StoredMessage) => boolean;
}

/** Pages of durable messages, reminders and activities, with their repairs. */
export function MessageTable({ query, empty, omitsReceiver, isShown = () => true }: Props) {
  const pages = useStoredPages<StoredMessage>("/v1/state/messages", query);
  return (
    <>
      <Stored from={pages.page}>
        {({ items, next }) => (
          <Table
            rows={items.filter(isShown)}
            rowKey={({ id, to, reminder }) => (reminder ? `${to} ${reminder}` : id)}
            columns={omitsReceiver ? COLUMNS : [RECEIVER, ...COLUMNS]}
            empty={next ? "This page has none, but further pages follow." : empty}
            filters={[!omitsReceiver && query.to]}
          />
        )}
      </Stored>
      <Pager pages={pages} />
    </>
  );
}
