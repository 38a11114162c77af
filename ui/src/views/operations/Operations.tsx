import { ActionButton } from "../../actions/ActionButton";
import { cancel } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import { gatherList } from "../../api/gather";
import type { Operation } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { Loaded } from "../../components/Loaded";
import { Page } from "../../components/Page";
import { Pager } from "../../components/Pager";
import { Progress } from "../../components/Progress";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { href, type Parameters } from "../../state/route";
import { useLimitedPages } from "../../state/search";
import { newestFirst } from "../../text/order";
import { flag, switchFlag } from "../../text/shell";

const PAGE_SIZE = 20;
const MAX_LIMIT = 1_000;

const STATES = ["running", "succeeded", "partial", "failed", "cancelled", "unknown"];
const TYPES = [
  "actor.move",
  "actor.restore",
  "cluster.roll",
  "dc.evacuate",
  "dc.promote",
  "deadletter.replay",
  "debug.bundle",
  "grain.move",
  "index.backfill",
  "node.drain",
  "node.leave",
  "node.shutdown",
  "placement.move",
  "placement.rebalance",
  "state.backup",
  "state.erase",
  "state.prune",
];

export function CancelButton({ operation }: { operation: Operation }) {
  if (!operation.cancellable || operation.finishedAt) return null;
  return (
    <ActionButton
      label="Cancel"
      opens={<Confirm verb="Cancel operation" subject={operation.id} change={cancel(operation)} />}
    />
  );
}

const COLUMNS: Column<Operation>[] = [
  {
    title: "Operation",
    cell: ({ type, id }) => (
      <div>
        <a class="name" href={href("operation", { id })}>
          {type}
        </a>
        <small>{id}</small>
      </div>
    ),
  },
  { title: "Target", kind: "prose", cell: (operation) => operation.target },
  {
    title: "State",
    cell: ({ state, result }) => (
      <span class="badges">
        <Badge text={state} />
        {result?.losses && <Badge text="with losses" tone="warning" />}
      </span>
    ),
  },
  { title: "Progress", kind: "prose", cell: (operation) => <Progress operation={operation} /> },
  {
    title: "Started",
    cell: ({ createdAt, by }) => (
      <div>
        <Time at={createdAt} />
        <small>by {by}</small>
      </div>
    ),
  },
  { title: "Actions", kind: "buttons", cell: (operation) => <CancelButton operation={operation} /> },
];

export function Operations({ type, state, actor }: Parameters) {
  const filters = [type, state, actor];
  const pages = useLimitedPages(
    filters,
    (get, limit) =>
      gatherList<Operation>(
        get,
        "/v1/operations",
        { type, state, actor, limit },
        newestFirst((one) => one.createdAt),
      ),
    { size: PAGE_SIZE, maxLimit: MAX_LIMIT },
  );
  return (
    <Page
      title="Operations"
      summary="Drains, moves, rolls and other work that takes time. The cluster keeps the last 1,000 for a week."
    >
      <Card
        title="History"
        command={[
          "op",
          "list",
          ...flag("actor", actor),
          ...flag("type", type),
          ...switchFlag("running", state === "running"),
        ]}
      >
        <div class="filters" role="search">
          <TextFilter name="actor" label="Path of an actor" />
          <ChoiceFilter name="type" label="Type" choices={[["", "All types"], ...TYPES]} />
          <ChoiceFilter name="state" label="State" choices={[["", "All states"], ...STATES]} />
        </div>
        <Loaded from={pages.page}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={(operation) => operation.id}
              columns={COLUMNS}
              filters={filters}
              empty="No operations in the last week."
            />
          )}
        </Loaded>
        <Pager pages={pages} />
      </Card>
    </Page>
  );
}
