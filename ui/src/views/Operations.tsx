import { ActionButton } from "../actions/ActionButton";
import { cancel } from "../actions/change";
import { Confirm } from "../actions/Confirm";
import { Losses } from "../actions/Losses";
import { gatherList } from "../api/gather";
import type { Operation } from "../api/types";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { Loaded } from "../components/Loaded";
import { Page } from "../components/Page";
import { Progress } from "../components/Progress";
import { Table, type Column } from "../components/Table";
import { Time } from "../components/Time";
import { usePoll } from "../state/poll";
import { newestFirst } from "../text/order";

const ROWS_PER_MEMBER = 20;

const COLUMNS: Column<Operation>[] = [
  {
    title: "Operation",
    cell: ({ type, id }) => (
      <div>
        <span class="name">{type}</span>
        <small>{id}</small>
      </div>
    ),
  },
  { title: "Target", kind: "prose", cell: (operation) => operation.target },
  { title: "State", cell: (operation) => <Badge text={operation.state} /> },
  {
    title: "Progress",
    kind: "prose",
    cell: (operation) => (
      <div>
        <Progress operation={operation} />
        <Losses of={operation.result} />
      </div>
    ),
  },
  {
    title: "Started",
    cell: ({ createdAt, by }) => (
      <div>
        <Time at={createdAt} />
        <small>by {by}</small>
      </div>
    ),
  },
  {
    title: "Actions",
    kind: "buttons",
    cell: (operation) =>
      operation.cancellable &&
      !operation.finishedAt && (
        <ActionButton
          label="Cancel"
          opens={<Confirm verb="Cancel operation" subject={operation.id} change={cancel(operation)} />}
        />
      ),
  },
];

export function Operations() {
  const operations = usePoll(
    (get) =>
      gatherList<Operation>(
        get,
        "/v1/operations",
        { limit: ROWS_PER_MEMBER },
        newestFirst((one) => one.createdAt),
      ),
    [],
  );
  return (
    <Page title="Operations" summary="Drains, moves, replays and other work that takes time.">
      <Card title="Recent operations" command={["op", "list"]}>
        <Loaded from={operations}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={(operation) => operation.id}
              columns={COLUMNS}
              empty="No operations in the last week."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
