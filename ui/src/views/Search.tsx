import { findGrains, scopeOf, type FoundGrain } from "../api/find";
import type { Actor, Kind } from "../api/types";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { Loaded } from "../components/Loaded";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { TargetLink } from "../components/TargetLink";
import { useKinds } from "../state/kinds";
import { usePoll } from "../state/poll";
import { href, type Parameters } from "../state/route";
import { useSearch, useSearchedMembers } from "../state/search";
import { count, UNKNOWN } from "../text/format";
import { ActorTable } from "./actors/ActorList";

const COLUMNS: Column<FoundGrain>[] = [
  { title: "Grain", kind: "prose", cell: ({ id }) => <TargetLink target={{ grain: id }} /> },
  { title: "State", cell: ({ active }) => <Badge text={active?.state ?? "stored"} /> },
  { title: "Member", cell: ({ active }) => active?.node ?? UNKNOWN },
  { title: "Stored version", kind: "number", cell: ({ stored }) => count(stored?.version) },
];

function Grains({ text, registered }: { text: string; registered: Kind[] }) {
  const { kinds, name, isId } = scopeOf(text, registered);
  const nodes = useSearchedMembers();
  const found = usePoll(
    (get) => findGrains(get, kinds, name, nodes),
    [JSON.stringify([kinds, name, nodes])],
    {
      intervalMs: 10_000,
      isScan: true,
    },
  );
  // A command takes one kind, so it is that of the first match.
  const [first] = scopeOf(found.data?.items[0]?.id ?? text, registered).kinds;
  const prefix = first && `${first.name}/${name}`;
  const command = first?.durable ? ["state", "list", prefix] : ["ls", "--grains", prefix];
  const empty = (
    <>
      No active or stored grain matches.{" "}
      {isId && name && (
        <>
          Open <TargetLink target={{ grain: text }} /> anyway.
        </>
      )}
    </>
  );
  return (
    <Card title="Grains" command={command}>
      <Loaded from={found}>
        {({ items, truncated }) => (
          <>
            <Table rows={items} rowKey={({ id }) => id} columns={COLUMNS} empty={empty} />
            {truncated.map((kind) => (
              <p key={kind.name} class="footnote">
                <a href={href(kind.durable ? "stored" : "grains", { kind: kind.name, name })}>
                  All matches of {kind.name}
                </a>
              </p>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function Search({ text = "" }: Parameters) {
  const actors = useSearch<Actor>("/v1/actors", { prefix: text });
  return (
    <Page title="Search" summary={`The grains and actors whose names begin with “${text}”.`}>
      <Loaded from={useKinds()}>{(kinds) => <Grains text={text} registered={kinds} />}</Loaded>
      <Card title="Actors" command={["ls", text]}>
        <ActorTable search={actors} filters={[text]} />
      </Card>
    </Page>
  );
}
