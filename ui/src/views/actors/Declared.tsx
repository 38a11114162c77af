import type { Get } from "../../api/client";
import type { Declaration, DeclaredActors } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { Table, type Column } from "../../components/Table";
import { usePoll } from "../../state/poll";
import { href, type Parameters } from "../../state/route";
import { count, plural } from "../../text/format";
import { byText } from "../../text/order";
import { ActorsPage } from "./ActorsPage";

const differs = ({ differences }: Declaration) => differences.length > 0;

function Differences({ wanted, running, differences }: Declaration) {
  if (differences.length === 0) return <Badge text="as declared" tone="good" />;
  const unlisted = wanted - running - differences.length;
  return (
    <ul class="differences">
      {differences.map(({ actor, state, reason }) => (
        <li key={actor}>
          <span class="name">{actor}</span> <Badge text={state} />
          <small>{reason}</small>
        </li>
      ))}
      {unlisted > 0 && (
        <li class="muted">
          {count(unlisted)} more do not run. The node explains only the first {differences.length}.
        </li>
      )}
    </ul>
  );
}

const COLUMNS: Column<Declaration>[] = [
  {
    title: "Declaration",
    kind: "prose",
    cell: ({ name, actorKind }) => (
      <a class="name" href={href("actors", { prefix: name, kind: actorKind })}>
        {name}
      </a>
    ),
  },
  { title: "Kind", cell: ({ actorKind }) => <KindLink name={actorKind} /> },
  { title: "Source", cell: ({ source }) => source },
  {
    title: "Running",
    kind: "number",
    cell: ({ wanted, running }) => `${count(running)} of ${count(wanted)}`,
  },
  { title: "Differences", kind: "prose", cell: Differences },
];

/** It is about all declarations, whatever the filters are. */
function Verdict({ declared: { items, agrees, stopping } }: { declared: Omit<DeclaredActors, "silent"> }) {
  if (items.length === 0 && stopping === 0) return null;
  const total = (field: "wanted" | "running") => items.reduce((sum, item) => sum + item[field], 0);
  return (
    <Notice
      tone={agrees ? "good" : "warning"}
      title={`The cluster ${agrees ? "agrees with" : "differs from"} its declarations.`}
    >
      Running: {count(total("running"))} of {plural(total("wanted"), "declared actor")}.{" "}
      {stopping > 0 && `Yet to stop for a removal or a restart: ${plural(stopping, "actor")}.`}
    </Notice>
  );
}

async function loadDeclared(get: Get) {
  const declared = await get<DeclaredActors>("/v1/declared-actors");
  return { ...declared, silent: declared.silent.map((node) => ({ node, reason: "it has not responded" })) };
}

export function Declared({ name = "", source, show }: Parameters) {
  const declared = usePoll(loadDeclared, [], { intervalMs: 3_000, isScan: true });
  const sources = [...new Set(declared.data?.items.map((item) => item.source))].sort();
  const matches = (item: Declaration) =>
    item.name.includes(name) && (!source || item.source === source) && (!show || differs(item));
  const byName = byText<Declaration>((item) => item.name);
  return (
    <ActorsPage>
      {declared.data && !declared.problem && <Verdict declared={declared.data} />}
      <Card title="Declared actors" command={["ls", "--declared"]}>
        <div class="filters" role="search">
          <TextFilter name="name" label="Part of the name" />
          <ChoiceFilter name="source" label="Source" choices={[["", "All sources"], ...sources]} />
          <ChoiceFilter
            name="show"
            label="Show"
            choices={[
              ["", "All declarations"],
              ["differing", "Only with differences"],
            ]}
          />
        </div>
        <Loaded from={declared}>
          {({ items }) => (
            <Table
              rows={items
                .filter(matches)
                .sort((a, b) => Number(differs(b)) - Number(differs(a)) || byName(a, b))}
              rowKey={(item) => `${item.source} ${item.name}`}
              columns={COLUMNS}
              filters={[name, source, show]}
              empty={
                <>
                  No actor is declared. To declare some, run <code>goaktctl apply -f FILE</code>.
                </>
              }
            />
          )}
        </Loaded>
      </Card>
    </ActorsPage>
  );
}
