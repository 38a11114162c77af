import { pathOf } from "../../api/address";
import type { SearchPage } from "../../api/search";
import type { Actor } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Pager } from "../../components/Pager";
import { Table, type Column } from "../../components/Table";
import { AddressLink } from "../../components/TargetLink";
import { useKinds } from "../../state/kinds";
import { setParameters, type Parameters } from "../../state/route";
import { useSearch, type Pages } from "../../state/search";
import { count } from "../../text/format";
import { byText } from "../../text/order";
import { flag } from "../../text/shell";
import { ActorsPage, MemberFilter } from "./ActorsPage";

const STATES = ["running", "paused", "suspended", "stopping"];

const COLUMNS: Column<Actor>[] = [
  { title: "Name", kind: "prose", cell: (actor) => <AddressLink address={actor.address} /> },
  { title: "Kind", cell: (actor) => <KindLink name={actor.actorKind} /> },
  { title: "State", cell: (actor) => <Badge text={actor.state} /> },
  { title: "Member", cell: (actor) => <MemberLink name={actor.node} /> },
  { title: "Mailbox", kind: "number", cell: (actor) => count(actor.metrics.mailbox) },
  { title: "Processed", kind: "number", cell: (actor) => count(actor.metrics.processed) },
  { title: "Restarts", kind: "number", cell: (actor) => count(actor.metrics.restarts) },
];

export function ActorTable({ search, filters }: { search: Pages<SearchPage<Actor>>; filters: unknown[] }) {
  return (
    <>
      <Loaded from={search.page}>
        {({ items }) => (
          <Table
            rows={items.toSorted(byText(pathOf))}
            rowKey={(actor) => actor.address}
            columns={COLUMNS}
            empty="No actor is running."
            filters={filters}
          />
        )}
      </Loaded>
      <Pager pages={search} note="Names are sorted within each page only." />
    </>
  );
}

export function ActorList({ prefix, kind, state, parent, node }: Parameters) {
  const kinds = useKinds().data?.filter(({ type }) => type === "actor") ?? [];
  const search = useSearch<Actor>("/v1/actors", { prefix, kind, state, parent, node });
  const flags = Object.entries({ kind, state, parent, node }).flatMap(([name, value]) => flag(name, value));
  return (
    <ActorsPage>
      <Card title={parent ? `Children of ${parent}` : "Actors"} command={["ls", prefix, ...flags]}>
        <div class="filters" role="search">
          <TextFilter name="prefix" label="Name begins with" />
          <ChoiceFilter
            name="kind"
            label="Kind"
            choices={[["", "All kinds"], ...kinds.map(({ name }) => name)]}
          />
          <ChoiceFilter name="state" label="State" choices={[["", "All states"], ...STATES]} />
          {parent ? (
            <button onClick={() => setParameters({ parent: "", node: "" })}>All actors</button>
          ) : (
            <MemberFilter />
          )}
        </div>
        <ActorTable search={search} filters={[prefix, kind, state, parent, node]} />
      </Card>
    </ActorsPage>
  );
}
