import type { List, PlacementRule } from "../api/types";
import { Card } from "../components/Card";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { usePoll } from "../state/poll";
import { count } from "../text/format";

const ROWS = 200;

const subject = (title: string): Column<PlacementRule> => ({
  title,
  kind: "prose",
  cell: ({ scope }) => <span class="name">{scope.replace(/^(actor|schedule)\//, "")}</span>,
});
const MEMBER: Column<PlacementRule> = { title: "Member", cell: ({ node }) => <MemberLink name={node} /> };
const DETAIL: Column<PlacementRule> = { title: "Rule", kind: "prose", cell: ({ detail }) => detail };

/** The rules that share a table. */
interface Group {
  title: string;
  has: (rule: PlacementRule) => boolean;
  columns: Column<PlacementRule>[];
}

const GROUPS: Group[] = [
  {
    title: "Policies",
    has: ({ version }) => version !== undefined,
    columns: [
      subject("Kind"),
      { title: "Strategy", cell: ({ strategy }) => strategy },
      { title: "Role", cell: ({ role }) => role ?? "any" },
      { title: "Excludes", kind: "prose", cell: ({ exclude }) => exclude?.join(", ") },
    ],
  },
  { title: "Pins", has: ({ strategy }) => strategy === "pin", columns: [subject("Actor or grain"), MEMBER] },
  {
    title: "Weights and cordons",
    has: ({ strategy }) => strategy === "weight" || strategy === "cordon",
    columns: [MEMBER, DETAIL],
  },
  {
    title: "Schedules",
    has: ({ strategy }) => strategy === "schedule",
    columns: [subject("Reference"), DETAIL],
  },
];

function Rules({ columns, rules }: { columns: Column<PlacementRule>[]; rules: PlacementRule[] }) {
  return (
    <>
      <Table rows={rules.slice(0, ROWS)} rowKey={({ scope }) => scope} columns={columns} empty="None." />
      {rules.length > ROWS && <p class="footnote">And {count(rules.length - ROWS)} more.</p>}
    </>
  );
}

export function Placement() {
  const rules = usePoll((get) => get<List<PlacementRule>>("/v1/placement"), [], { intervalMs: 4_000 });
  return (
    <Page
      title="Placement"
      summary="What operators have decided. These rules survive a restart of all nodes."
    >
      {GROUPS.map(({ title, has, columns }) => (
        <Card key={title} title={title} command={["placement", "get"]}>
          <Loaded from={rules}>{({ items }) => <Rules columns={columns} rules={items.filter(has)} />}</Loaded>
        </Card>
      ))}
    </Page>
  );
}
