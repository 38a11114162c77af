import { Losses } from "../../actions/Losses";
import { LostSchedules } from "../../actions/LostSchedules";
import type { Operation, OperationFailure } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Notice } from "../../components/Notice";
import { Page } from "../../components/Page";
import { Pager } from "../../components/Pager";
import { Progress } from "../../components/Progress";
import { Table, type Column } from "../../components/Table";
import { NameLink } from "../../components/TargetLink";
import { Time } from "../../components/Time";
import { usePoll } from "../../state/poll";
import type { Parameters } from "../../state/route";
import { useStoredPages } from "../../state/search";
import { count, duration } from "../../text/format";
import { CancelButton } from "./Operations";
import { RolledMembers } from "./RolledMembers";

const ACTORS_PER_PAGE = 50;

const FAILURE_COLUMNS: Column<OperationFailure>[] = [
  { title: "Item", kind: "prose", cell: ({ id }) => <span class="name">{id}</span> },
  { title: "Error", kind: "prose", cell: ({ detail }) => detail },
];

function Failures({ id }: { id: string }) {
  const pages = useStoredPages<OperationFailure>(path`/v1/operations/${id}/failures`, {});
  return (
    <Card title="Failures" command={["op", "get", id]}>
      <Loaded from={pages.page}>
        {({ items }) => (
          <Table
            rows={items}
            rowKey={({ id, detail }) => id + detail}
            columns={FAILURE_COLUMNS}
            empty="None."
          />
        )}
      </Loaded>
      <Pager pages={pages} />
    </Card>
  );
}

function Summary({ operation }: { operation: Operation }) {
  const { state, target, by, node, createdAt, finishedAt, result } = operation;
  return (
    <>
      {state === "unknown" && (
        <Notice tone="warning" title="The member has ended before it stored a result." />
      )}
      {result?.warnings?.map((warning) => (
        <Notice key={warning} tone="warning" title={warning} />
      ))}
      <Losses of={result} />
      <LostSchedules of={result} />
      <Facts
        facts={{
          State: <Badge text={state} />,
          Target: target,
          Progress: <Progress operation={operation} />,
          Reason: result?.reason,
          Grains: result?.grains ? `${count(result.grains)} have left their member` : undefined,
          Started: (
            <>
              <Time at={createdAt} /> by {by}
            </>
          ),
          Duration: finishedAt && duration((Date.parse(finishedAt) - Date.parse(createdAt)) / 1000),
          Member: node,
        }}
      />
      {result?.omitted && <p class="footnote">Too large for the history: {result.omitted.join(", ")}.</p>}
    </>
  );
}

export function OperationView({ id = "" }: Parameters) {
  const polled = usePoll((get) => get<Operation>(path`/v1/operations/${id}`), [id]);
  const operation = polled.data;
  const actors = operation?.result?.actors;
  return (
    <Page
      title={operation?.type ?? "Operation"}
      summary={id}
      actions={operation && <CancelButton operation={operation} />}
    >
      <Card title="Summary" command={["op", "get", id]}>
        <Loaded from={polled}>{(operation) => <Summary operation={operation} />}</Loaded>
      </Card>
      {operation && operation.failures.length > 0 && <Failures id={id} />}
      {operation?.type === "cluster.roll" && operation.result && (
        <Card title="Members" command={["op", "get", id, "-o", "json"]}>
          <RolledMembers result={operation.result} />
        </Card>
      )}
      {Array.isArray(actors) && actors.length > 0 && (
        <Card title="Actors" command={["op", "get", id, "-o", "json"]}>
          <Table
            rows={actors}
            pageSize={ACTORS_PER_PAGE}
            rowKey={({ name }) => name}
            empty=""
            columns={[
              { title: "Actor", kind: "prose", cell: ({ name }) => <NameLink name={name} /> },
              { title: "Outcome", cell: ({ outcome }) => <Badge text={outcome} /> },
              { title: "From", cell: ({ from }) => <MemberLink name={from} /> },
              { title: "To", cell: ({ to }) => <MemberLink name={to} /> },
              { title: "Reason", kind: "prose", cell: ({ reason }) => reason },
            ]}
          />
        </Card>
      )}
    </Page>
  );
}
