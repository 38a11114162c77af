import type { RollResult } from "../../api/types";
import { Badge, type Tone } from "../../components/Badge";
import { MemberLink } from "../../components/MemberLink";
import { Table, type Column } from "../../components/Table";

export type RolledMember = NonNullable<RollResult["nodes"]>[number];

const TONES: Record<string, Tone> = { restarted: "good", unfinished: "info" };

const COLUMNS: Column<RolledMember>[] = [
  {
    title: "Member",
    cell: ({ name }) => (
      <span class="name">
        <MemberLink name={name} />
      </span>
    ),
  },
  { title: "Roll", cell: ({ roll }) => <Badge text={roll} tone={TONES[roll]} /> },
];

/** The members of a roll in its order, and the kinds that the new version has run. */
export function RolledMembers({ result, more = [] }: { result: RollResult; more?: Column<RolledMember>[] }) {
  const { nodes = [], tested = [], untested = [] } = result;
  return (
    <>
      <Table rows={nodes} rowKey={({ name }) => name} columns={[...COLUMNS, ...more]} empty="No members." />
      {tested.length > 0 && <p class="footnote">Tested with the new version: {tested.join(", ")}.</p>}
      {untested.length > 0 && <p class="footnote">Not proven with the new version: {untested.join(", ")}.</p>}
    </>
  );
}
