import { splitGrainId } from "../../api/address";
import type { Grain } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Pager } from "../../components/Pager";
import { NO_MATCH, Table, type Column } from "../../components/Table";
import { TargetLink } from "../../components/TargetLink";
import { useKinds } from "../../state/kinds";
import type { Parameters } from "../../state/route";
import { useSearch } from "../../state/search";
import { count, duration } from "../../text/format";
import { byText } from "../../text/order";
import { flag } from "../../text/shell";
import { ActorsPage, MemberFilter } from "./ActorsPage";

const COLUMNS: Column<Grain>[] = [
  { title: "Grain", kind: "prose", cell: (grain) => <TargetLink target={{ grain: grain.id }} /> },
  { title: "Kind", cell: (grain) => <KindLink name={splitGrainId(grain.id)[0]} /> },
  { title: "State", cell: (grain) => <Badge text={grain.state} /> },
  { title: "Member", cell: (grain) => <MemberLink name={grain.node} /> },
  { title: "Mailbox", kind: "number", cell: (grain) => count(grain.metrics?.mailbox) },
  { title: "Processed", kind: "number", cell: (grain) => count(grain.metrics?.processed) },
  { title: "Active for", kind: "number", cell: (grain) => duration(grain.metrics?.uptimeSeconds) },
];

export function GrainList({ name = "", kind: chosen, node }: Parameters) {
  const kinds =
    useKinds()
      .data?.filter(({ type }) => type === "grain")
      .map((kind) => kind.name) ?? [];
  const kind = chosen ?? kinds[0];
  const prefix = kind && `${kind}/${name}`;
  const search = useSearch<Grain>("/v1/grains", { prefix, node });
  const empty = (
    <>
      {name || node || chosen || kinds.length > 1 ? NO_MATCH : "No grain is active."}{" "}
      {prefix && name && (
        <>
          Open <TargetLink target={{ grain: prefix }} /> anyway.
        </>
      )}
    </>
  );
  return (
    <ActorsPage>
      <Card title="Active grains" command={["ls", "--grains", prefix, ...flag("node", node)]}>
        {kind && (
          <div class="filters" role="search">
            <TextFilter name="name" label="Name begins with" />
            <ChoiceFilter name="kind" label="Kind" choices={kinds} />
            <MemberFilter />
          </div>
        )}
        <Loaded from={search.page}>
          {({ items }) => (
            <Table
              rows={items.toSorted(byText((grain) => grain.id))}
              rowKey={(grain) => grain.node + grain.id}
              columns={COLUMNS}
              empty={empty}
            />
          )}
        </Loaded>
        <Pager pages={search} note="Names are sorted within each page only." />
      </Card>
    </ActorsPage>
  );
}
