import type { Plan } from "../api/types";
import { Badge } from "../components/Badge";
import { Notice } from "../components/Notice";
import { Table } from "../components/Table";
import { count } from "../text/format";
import { Losses } from "./Losses";
import { LostSchedules } from "./LostSchedules";

const MAX_MOVES = 8;

export function PlanView({ plan }: { plan?: Plan }) {
  if (!plan)
    return (
      <Notice tone="info" title="Dry run">
        Checking…
      </Notice>
    );
  const { moves = [], movesTruncated = 0 } = plan.detail ?? {};
  const hidden = Math.max(moves.length - MAX_MOVES, 0) + movesTruncated;
  return (
    <>
      <Notice tone="info" title="Dry run">
        This {plan.summary}.
      </Notice>
      <Losses of={plan.detail} isPlan />
      {plan.detail?.moves && !plan.detail.losses && (
        <Notice tone="warning" title="The member runs release 3.0, which does not say what would be lost." />
      )}
      <LostSchedules of={plan.detail} />
      {moves.length > 0 && (
        <Table
          rows={moves.slice(0, MAX_MOVES)}
          rowKey={(move) => move.name}
          empty=""
          columns={[
            { title: "Actor", cell: (move) => move.name },
            { title: "To", cell: (move) => move.to || <Badge text="stays" tone="warning" /> },
            { title: "Reason", kind: "prose", cell: (move) => move.reason },
          ]}
        />
      )}
      {hidden > 0 && <p class="muted">And {count(hidden)} more.</p>}
    </>
  );
}
