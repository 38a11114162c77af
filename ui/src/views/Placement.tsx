import type { ComponentChildren } from "preact";
import { ActionButton } from "../actions/ActionButton";
import { Confirm } from "../actions/Confirm";
import { PinDialog } from "../actions/PinDialog";
import { ALL_KINDS, isPolicy, removePolicy, unpin } from "../actions/placement";
import { PolicyDialog } from "../actions/PolicyDialog";
import { RebalanceDialog } from "../actions/RebalanceDialog";
import { WeightDialog } from "../actions/WeightDialog";
import type { List, Member, PlacementRule } from "../api/types";
import { Card } from "../components/Card";
import { KindLink } from "../components/KindLink";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { NameLink } from "../components/TargetLink";
import { hasFailed, useCluster } from "../state/cluster";
import { usePoll } from "../state/poll";
import { brief, count } from "../text/format";
import { nodeZoneColumns, WORK_COLUMNS } from "./members/Work";

const BUSIEST_OF_EACH = 3;

export const nameOf = ({ scope }: PlacementRule) => scope.replace(/^(actor|schedule)\//, "");

const subject = (title: string): Column<PlacementRule> => ({
  title,
  kind: "prose",
  cell: (rule) => <span class="name">{nameOf(rule)}</span>,
});
const MEMBER: Column<PlacementRule> = { title: "Member", cell: ({ node }) => <MemberLink name={node} /> };
const DETAIL: Column<PlacementRule> = { title: "Rule", kind: "prose", cell: ({ detail }) => detail };

const buttons = <T,>(cell: (row: T) => ComponentChildren): Column<T> => ({
  title: "Actions",
  kind: "buttons",
  cell: (row) => <span class="buttons">{cell(row)}</span>,
});

function nodeZones({ preferNodeZones, excludeNodeZones, spreadNodeZones }: PlacementRule): string {
  return [
    preferNodeZones?.length && `prefers ${preferNodeZones.join(", ")}`,
    excludeNodeZones?.length && `excludes ${excludeNodeZones.join(", ")}`,
    spreadNodeZones && "spreads",
  ]
    .filter(Boolean)
    .join(" · ");
}

/** The rules that share a table. */
interface Group {
  title: string;
  has: (rule: PlacementRule) => boolean;
  columns: Column<PlacementRule>[];
  /** The button that adds a rule. */
  action?: () => ComponentChildren;
}

export const POLICIES: Group = {
  title: "Policies",
  has: isPolicy,
  columns: [
    {
      title: "Kind",
      kind: "prose",
      cell: ({ scope }) => (
        <span class="name">{scope === ALL_KINDS ? scope : <KindLink name={scope} />}</span>
      ),
    },
    { title: "Strategy", cell: ({ strategy }) => strategy },
    { title: "Role", cell: ({ role }) => role ?? "any" },
    { title: "Excludes", kind: "prose", cell: ({ exclude }) => exclude?.join(", ") },
    { title: "Node zones", kind: "prose", cell: nodeZones },
    buttons((rule) => (
      <>
        <ActionButton label="Change" opens={<PolicyDialog scope={rule.scope} />} />
        <ActionButton
          label="Remove"
          opens={
            <Confirm verb="Remove" subject={`the policy ${rule.scope}`} change={removePolicy(rule.scope)} />
          }
        />
      </>
    )),
  ],
  action: () => <ActionButton label="Add a policy" opens={<PolicyDialog />} />,
};

export const PINS: Group = {
  title: "Pins",
  has: ({ strategy }) => strategy === "pin",
  columns: [
    subject("Actor or grain"),
    MEMBER,
    buttons((rule) => (
      <>
        <ActionButton label="Change" opens={<PinDialog name={nameOf(rule)} node={rule.node} />} />
        <ActionButton
          label="Unpin"
          opens={<Confirm verb="Unpin" subject={nameOf(rule)} change={unpin(nameOf(rule))} />}
        />
      </>
    )),
  ],
  action: () => <ActionButton label="Add a pin" opens={<PinDialog />} />,
};

const GROUPS: Group[] = [
  POLICIES,
  PINS,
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

export function Rules({ columns, rules }: { columns: Column<PlacementRule>[]; rules: PlacementRule[] }) {
  return <Table rows={rules} rowKey={({ scope }) => scope} columns={columns} empty="None." />;
}

const workColumns = (members: Member[]): Column<Member>[] => [
  { title: "Member", cell: ({ name }) => <MemberLink name={name} /> },
  ...nodeZoneColumns(members),
  ...WORK_COLUMNS,
  {
    title: "Busiest (workers)",
    kind: "prose",
    cell: ({ work }) =>
      work?.busiest?.slice(0, BUSIEST_OF_EACH).map(({ name, workers }) => (
        <div key={name}>
          <NameLink name={name} /> ({brief(workers)})
        </div>
      )),
  },
  { title: "Weight", kind: "number", cell: ({ weight }) => count(weight) },
  buttons(
    (member) =>
      member.impl !== "go" && <ActionButton label="Set weight" opens={<WeightDialog member={member} />} />,
  ),
];

function Work() {
  return (
    <Card title="Work" command={["members"]}>
      <Loaded from={useCluster().members}>
        {(members) => (
          <Table
            rows={members.filter((member) => !hasFailed(member))}
            rowKey={({ id }) => id}
            columns={workColumns(members)}
            empty="No members."
          />
        )}
      </Loaded>
      <p class="footnote">
        The load is the number of running and runnable actors for each worker. Above 1, actors wait for a
        worker.
      </p>
    </Card>
  );
}

export function Placement() {
  const rules = usePoll((get) => get<List<PlacementRule>>("/v1/placement"), [], { intervalMs: 4_000 });
  return (
    <Page
      title="Placement"
      summary="The work of the members, and the rules of operators, which survive a restart of all nodes."
      actions={<ActionButton label="Rebalance" opens={<RebalanceDialog />} />}
    >
      <Work />
      {GROUPS.map(({ title, has, columns, action }) => (
        <Card key={title} title={title} command={["placement", "get"]} action={rules.data && action?.()}>
          <Loaded from={rules}>{({ items }) => <Rules columns={columns} rules={items.filter(has)} />}</Loaded>
        </Card>
      ))}
    </Page>
  );
}
