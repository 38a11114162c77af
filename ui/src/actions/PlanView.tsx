import type { Plan, PlannedMoves, RuleChanges } from "../api/types";
import { Badge } from "../components/Badge";
import { Notice } from "../components/Notice";
import { Table } from "../components/Table";
import { count } from "../text/format";
import { Losses } from "./Losses";
import { LostSchedules } from "./LostSchedules";

const MOVES_PER_PAGE = 8;

function Moves({ detail }: { detail?: PlannedMoves }) {
  const { moves = [], movesTruncated = 0 } = detail ?? {};
  return (
    <>
      {detail?.warnings?.map((warning) => (
        <Notice key={warning} tone="warning" title={warning} />
      ))}
      <Losses of={detail} isPlan />
      <LostSchedules of={detail} />
      {moves.length > 0 && (
        <Table
          rows={moves}
          pageSize={MOVES_PER_PAGE}
          rowKey={({ name, from, to }) => [name, from, to].join()}
          empty=""
          columns={[
            { title: "Actor", kind: "prose", cell: (move) => move.name },
            { title: "From", cell: (move) => move.from },
            { title: "To", cell: (move) => move.to || <Badge text="stays" tone="warning" /> },
            { title: "Reason", kind: "prose", cell: (move) => move.reason },
          ]}
        />
      )}
      {movesTruncated > 0 && (
        <p class="muted">The node has counted {count(movesTruncated)} more without their names.</p>
      )}
    </>
  );
}

function ChangedRules({ changes, plan }: RuleChanges) {
  return (
    <>
      {changes && (
        <Table
          rows={changes}
          rowKey={({ rule }) => rule}
          empty="No rule would change."
          columns={[
            { title: "Rule", kind: "prose", cell: ({ rule }) => rule },
            { title: "Before", kind: "prose", cell: ({ before }) => before || "none" },
            { title: "After", kind: "prose", cell: ({ after }) => after || "none" },
          ]}
        />
      )}
      {plan && (
        <Notice tone="info" title="The change itself moves no running actor.">
          A rebalance afterwards {plan.summary}.
        </Notice>
      )}
      <Moves detail={plan} />
    </>
  );
}

export function PlanView({ plan }: { plan?: Plan }) {
  if (!plan)
    return (
      <Notice tone="info" title="Dry run">
        Checking…
      </Notice>
    );
  return (
    <>
      <Notice tone="info" title="Dry run">
        This {plan.summary}.
      </Notice>
      <ChangedRules {...plan} />
      <Moves detail={plan.detail} />
    </>
  );
}
