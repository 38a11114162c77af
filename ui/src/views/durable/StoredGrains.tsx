import type { FieldIndex, StoredState } from "../../api/durable";
import type { Kind } from "../../api/types";
import type { Query } from "../../api/url";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { Loaded } from "../../components/Loaded";
import { Pager } from "../../components/Pager";
import { Restricted } from "../../components/Restricted";
import { Table, type Column } from "../../components/Table";
import { TargetLink } from "../../components/TargetLink";
import { useCluster } from "../../state/cluster";
import { hasRole } from "../../state/identity";
import { useKinds } from "../../state/kinds";
import { usePoll } from "../../state/poll";
import { href, type Parameters } from "../../state/route";
import { useStoredPages } from "../../state/search";
import { count, plural, UNKNOWN } from "../../text/format";
import { flag } from "../../text/shell";
import { conditionsOf, parameterOf, valuesAt, whereText } from "./conditions";
import { DurablePage, Stored } from "./DurablePage";
import { QueryForm } from "./QueryForm";

const PATH = "/v1/state/actors";

const indexColumn = ({ field, values }: FieldIndex): Column<StoredState> => ({
  title: field,
  kind: "prose",
  cell: ({ state }) => valuesAt(state, field).join(", ") || (values?.[0] ?? UNKNOWN),
});

function Grains({ query, indexes, filters }: { query: Query; indexes: FieldIndex[]; filters: unknown[] }) {
  const pages = useStoredPages<StoredState>(PATH, query);
  const columns: Column<StoredState>[] = [
    { title: "Grain", kind: "prose", cell: ({ id }) => <TargetLink target={{ grain: id }} /> },
    ...indexes.map(indexColumn),
    { title: "Version", kind: "number", cell: ({ version }) => count(version) },
    { title: "Bytes", kind: "number", cell: ({ size }) => count(size) },
  ];
  return (
    <>
      <Stored from={pages.page}>
        {({ items }) => (
          <Table
            rows={items}
            rowKey={({ id }) => id}
            columns={columns}
            empty="No grain is stored."
            filters={filters}
          />
        )}
      </Stored>
      <Pager pages={pages} />
    </>
  );
}

function Matches({ query }: { query: Query }) {
  const { data } = usePoll(
    (get) => get<{ count: number; next?: string }>(PATH, { ...query, count: true }),
    [JSON.stringify(query)],
    {
      intervalMs: 10_000,
      isStoreScan: true,
    },
  );
  if (!data?.count) return null;
  const found = (data.next ? "more than " : "") + plural(data.count, "grain");
  return <p class="footnote">The query finds {found}.</p>;
}

/** A list by name needs no index and no role. A query shows the indexed fields, and cannot select names. */
function GrainsOfKind({ kinds, parameters }: { kinds: Kind[]; parameters: Parameters }) {
  const { kind = kinds[0]?.name, name = "", order } = parameters;
  const indexes = kinds.find((one) => one.name === kind)?.durable?.indexes ?? [];
  const mayQuery = hasRole(useCluster().role, "operator") && indexes.length > 0;
  const conditions = name ? [] : conditionsOf(parameters);
  const isQuery = !name && (mayQuery || conditions.length > 0);
  const where = { kind, ...Object.fromEntries(conditions.map((one) => [parameterOf(one), one.value])) };
  const prefix = kind && `${kind}/${name}`;
  const flags = [
    ...conditions.flatMap((one) => flag("where", whereText(one))),
    order && `--sort=${order}`,
    "--states",
  ];
  const orders = indexes.flatMap(({ field }): [string, string][] => [
    [field, `By ${field}`],
    [`-${field}`, `By ${field}, descending`],
  ]);
  // Conditions and the order belong to the kind, so another kind has a route of its own.
  const chooseKind = (event: { currentTarget: HTMLSelectElement }) =>
    location.assign(href("stored", { kind: event.currentTarget.value }));
  return (
    <Card title="Stored grains" command={["state", "list", ...(isQuery ? [kind, ...flags] : [prefix])]}>
      {kind && (
        <div class="filters" role="search">
          <select aria-label="Kind" value={kind} onChange={chooseKind}>
            {[...new Set([...kinds.map((one) => one.name), kind])].map((choice) => (
              <option key={choice}>{choice}</option>
            ))}
          </select>
          {conditions.length === 0 && <TextFilter name="name" label="Name begins with" />}
          {isQuery && mayQuery && (
            <ChoiceFilter name="order" label="Order" choices={[["", "By name"], ...orders]} />
          )}
        </div>
      )}
      {mayQuery && <QueryForm key={kind} indexes={indexes} conditions={conditions} />}
      {isQuery ? (
        <Restricted what="A query">
          <Grains query={{ ...where, order, states: true }} indexes={indexes} filters={conditions} />
          {conditions.length > 0 && <Matches query={where} />}
        </Restricted>
      ) : (
        <Grains query={{ prefix }} indexes={[]} filters={[name]} />
      )}
      {!isQuery && !mayQuery && indexes.length > 0 && (
        <p class="footnote">
          Sign in as an operator to query {indexes.map(({ field }) => field).join(", ")}.
        </p>
      )}
    </Card>
  );
}

export function StoredGrains(parameters: Parameters) {
  return (
    <DurablePage>
      <Loaded from={useKinds()}>
        {(kinds) => <GrainsOfKind kinds={kinds.filter(({ durable }) => durable)} parameters={parameters} />}
      </Loaded>
    </DurablePage>
  );
}
