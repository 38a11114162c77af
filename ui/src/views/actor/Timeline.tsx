import { useState } from "preact/hooks";
import type { StoredFailure, Timeline, TimelineEntry } from "../../api/durable";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { Json } from "../../components/Json";
import { Older } from "../../components/Older";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { usePoll } from "../../state/poll";
import { count } from "../../text/format";
import { Stored } from "../durable/DurablePage";

const EVENTS = 20;
const MAX_EVENTS = 1_000;

const block = (text?: string) =>
  text && (
    <pre class="json" tabIndex={0}>
      {text}
    </pre>
  );

function Failure({ failure }: { failure: StoredFailure }) {
  return (
    <>
      <Facts
        facts={{
          "First at": <Time at={failure.firstTime} />,
          Node: failure.nodeName ?? failure.node,
          Message: failure.messageType,
          Attempt: failure.attempt,
          Error: failure.error,
          Request: failure.httpRequest,
          Status: failure.httpStatus,
          "Request id": failure.requestId,
          "Trace id": failure.traceId,
        }}
      />
      {block(failure.httpBody)}
      {block(failure.stack)}
    </>
  );
}

/** The summary opens to show what else the caller may read. */
function Detail({ entry: { summary, failure, event, waiting } }: { entry: TimelineEntry }) {
  const message = (event ?? waiting)?.message;
  if (!failure && message === undefined) return <>{summary}</>;
  return (
    <details>
      <summary>{summary}</summary>
      {failure ? <Failure failure={failure} /> : <Json value={message} />}
    </details>
  );
}

const COLUMNS: Column<TimelineEntry>[] = [
  { title: "When", cell: ({ time }) => <Time at={time} /> },
  { title: "Status", cell: ({ status }) => <Badge text={status} /> },
  {
    title: "What",
    cell: ({ subject, count: times = 1 }) => (
      <>
        {subject}
        {times > 1 && <small>{count(times)} times</small>}
      </>
    ),
  },
  { title: "Detail", kind: "prose", cell: (entry) => <Detail entry={entry} /> },
];

/** The events and failures of the durable grain KIND/NAME, below what is pending. */
export function HistoryCard({ id }: { id: string }) {
  const [last, setLast] = useState(EVENTS);
  const polled = usePoll((get) => get<Timeline>(path`/v1/state/actors/${id}/timeline`, { last }), [id, last]);
  return (
    <Card title="History" command={["state", "history", id]}>
      <Stored from={polled}>
        {({ items, pending, hasState, hasEarlierEvents, hasMorePending }) => (
          <>
            <Table
              rows={items.toReversed()}
              rowKey={(entry) => entry.id}
              columns={COLUMNS}
              empty="No event or failure is stored."
            />
            {hasState && pending === 0 && (
              <p class="footnote">Nothing is pending, so only a new message makes the grain continue.</p>
            )}
            {hasMorePending && <p class="footnote">More may be pending. The cards below list it all.</p>}
            {hasEarlierEvents && <Older limit={last} max={MAX_EVENTS} setLimit={setLast} />}
          </>
        )}
      </Stored>
    </Card>
  );
}
