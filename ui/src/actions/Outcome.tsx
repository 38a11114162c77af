import { Streamed } from "../api/streamed";
import type { Operation, Purge, Reply } from "../api/types";
import { path } from "../api/url";
import { Badge } from "../components/Badge";
import { closeDialog } from "../components/Dialog";
import { Json } from "../components/Json";
import { Loaded } from "../components/Loaded";
import { Notice } from "../components/Notice";
import { Progress } from "../components/Progress";
import { usePoll } from "../state/poll";
import { href } from "../state/route";
import { duration, plural } from "../text/format";
import { Losses } from "./Losses";
import { LostSchedules } from "./LostSchedules";
import { StreamedReply } from "./StreamedReply";

const MAX_FAILURES = 5;

function RunningOperation({ id }: { id: string }) {
  const polled = usePoll((get) => get<Operation>(path`/v1/operations/${id}`), [id], { intervalMs: 1_000 });
  return (
    <Loaded from={polled}>
      {(operation) => (
        <div class="outcome" role="status">
          <p>
            <Badge text={operation.state} />{" "}
            {!operation.finishedAt &&
              operation.state !== "unknown" &&
              "It continues if you close this dialog."}
          </p>
          <Progress operation={operation} />
          <Losses of={operation.result} />
          <LostSchedules of={operation.result} />
          {operation.failures.slice(0, MAX_FAILURES).map(({ id, detail }) => (
            <small key={id}>
              {id}: {detail}
            </small>
          ))}
          <a href={href("operation", { id })} onClick={closeDialog}>
            Show all details
          </a>
        </div>
      )}
    </Loaded>
  );
}

const isOperation = (response: object): response is Operation => "progress" in response;
const isPurge = (response: object): response is Purge => "kind" in response && response.kind === "Purge";
const isReply = (response: object): response is Reply => "nanos" in response;

/** The response to a change, which is missing until it arrives. */
export function Outcome({ response }: { response?: object }) {
  if (!response) return <Notice tone="info" title="Waiting for the response…" />;
  if (response instanceof Streamed) return <StreamedReply stream={response} />;
  if (isOperation(response)) return <RunningOperation id={response.id} />;
  if (isPurge(response))
    return (
      <Notice tone={response.lost > 0 ? "warning" : "good"} title="Done.">
        {plural(response.deadLetters, "dead letter")} for replay, {plural(response.asks, "ask")} cancelled,{" "}
        {plural(response.lost, "message")} lost.
      </Notice>
    );
  if (!isReply(response)) return <Notice tone="good" title="Done." />;
  return (
    <>
      <Notice tone="good" title={`Reply ${response.type} after ${duration(response.nanos / 1e9)}`} />
      <Json value={response.message} />
    </>
  );
}
