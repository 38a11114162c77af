import { ActionButton } from "../actions/ActionButton";
import { deleteKey } from "../actions/change";
import { Confirm } from "../actions/Confirm";
import { gather } from "../api/gather";
import { absentIf } from "../api/problem";
import type { List, ReplicatedKey } from "../api/types";
import { path } from "../api/url";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { TextFilter } from "../components/Filters";
import { Json } from "../components/Json";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Pager } from "../components/Pager";
import { Restricted } from "../components/Restricted";
import { Table, type Column } from "../components/Table";
import { Time } from "../components/Time";
import { usePoll } from "../state/poll";
import { href, type Parameters } from "../state/route";
import { useStoredPages } from "../state/search";
import { count, UNKNOWN } from "../text/format";

function Type({ of: { type, deletedAt } }: { of: ReplicatedKey }) {
  if (!deletedAt) return <>{type?.replaceAll("_", " ") ?? "not received"}</>;
  return (
    <span>
      <Badge text="deleted" /> <Time at={deletedAt} />
    </span>
  );
}

const CONTENT: Column<ReplicatedKey>[] = [
  { title: "Type", cell: (key) => <Type of={key} /> },
  { title: "Entries", kind: "number", cell: ({ entries }) => count(entries) },
  { title: "Bytes", kind: "number", cell: ({ size }) => count(size) },
];

const KEY_COLUMNS: Column<ReplicatedKey>[] = [
  {
    title: "Key",
    kind: "prose",
    cell: ({ id }) => (
      <a class="name" href={href("key", { id })}>
        {id}
      </a>
    ),
  },
  ...CONTENT,
];

const COPY_COLUMNS: Column<ReplicatedKey>[] = [
  { title: "Member", cell: ({ node }) => <MemberLink name={node} /> },
  ...CONTENT,
  { title: "Hash", kind: "number", cell: ({ hash }) => (hash ? <code>{hash}</code> : UNKNOWN) },
];

export function ReplicatedData({ prefix }: Parameters) {
  const pages = useStoredPages<ReplicatedKey>("/v1/data", { prefix });
  return (
    <Page
      title="Replicated data"
      summary="Values that every member has in memory, and that any of them may change."
    >
      <Card title="Keys" command={["data", "list", prefix || undefined]}>
        <div class="filters" role="search">
          <TextFilter name="prefix" label="Key begins with" />
        </div>
        <Loaded from={pages.page}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={({ id }) => id}
              columns={KEY_COLUMNS}
              empty="No replicated data."
              filters={[prefix]}
            />
          )}
        </Loaded>
        <Pager pages={pages} />
      </Card>
    </Page>
  );
}

function Copies({ id }: { id: string }) {
  // A key precedes all others that begin with it.
  const lists = usePoll(
    (get) => gather<List<ReplicatedKey>>(get, "/v1/data", { prefix: id, limit: 1 }),
    [id],
  );
  return (
    <Loaded from={lists}>
      {({ items }) => {
        const copies = items.map(({ node, items }): ReplicatedKey => ({
          ...items.find((key) => key.id === id),
          id,
          node,
        }));
        const differ = new Set(copies.map(({ hash }) => hash)).size > 1;
        return (
          <>
            <Table
              rows={copies}
              rowKey={({ node }) => node}
              columns={COPY_COLUMNS}
              empty="No member has responded."
            />
            <p class="footnote">
              {differ
                ? "The copies differ, which is normal while updates are on their way."
                : "The copies are equal."}
            </p>
          </>
        );
      }}
    </Loaded>
  );
}

function Value({ id }: { id: string }) {
  const polled = usePoll(
    async (get) => ({ key: await get<ReplicatedKey>(path`/v1/data/${id}`).catch(absentIf(404)) }),
    [id],
    { isStoreScan: true },
  );
  return (
    <Loaded from={polled}>
      {({ key }) =>
        key ? (
          <div class="padded">
            <p class="muted">
              The copy of <MemberLink name={key.node} />
            </p>
            <Json value={key.value} />
          </div>
        ) : (
          <p class="empty">The key has no value.</p>
        )
      }
    </Loaded>
  );
}

export function ReplicatedValue({ id = "" }: Parameters) {
  const confirm = <Confirm verb="Delete" subject={id} change={deleteKey(id)} />;
  return (
    <Page
      title={id}
      summary="A key of replicated data."
      actions={<ActionButton label="Delete" role="admin" opens={confirm} />}
    >
      <Card title="Copies" command={["data", "list", id, "--node", "all"]}>
        <Copies id={id} />
      </Card>
      <Card title="Value" command={["data", "get", id]}>
        <Restricted what="Reading a value">
          <Value id={id} />
        </Restricted>
      </Card>
    </Page>
  );
}
