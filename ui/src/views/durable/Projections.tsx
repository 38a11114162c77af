import { useState } from "preact/hooks";
import { ActionButton } from "../../actions/ActionButton";
import { Confirm } from "../../actions/Confirm";
import { resetProjection, skipEvent } from "../../actions/repair";
import type { Projection } from "../../api/durable";
import type { List } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Checkbox } from "../../components/Checkbox";
import { Table, type Column } from "../../components/Table";
import { TargetLink } from "../../components/TargetLink";
import { usePoll } from "../../state/poll";
import { duration, plural, UNKNOWN } from "../../text/format";
import { DurablePage, Stored } from "./DurablePage";

function ResetDialog({ name }: { name: string }) {
  const [isForced, setForced] = useState(false);
  return (
    <Confirm verb="Reset" subject={name} change={resetProjection(name, isForced)}>
      <Checkbox checked={isForced} onChange={setForced}>
        Also if events have expired, which the projection would then lack
      </Checkbox>
    </Confirm>
  );
}

function Buttons({ name, failure }: Projection) {
  const skip = failure && (
    <Confirm verb="Skip" subject={`event ${failure.cursor}`} change={skipEvent(name, failure.cursor)} />
  );
  return (
    <div class="buttons">
      {skip && <ActionButton label="Skip" role="admin" opens={skip} />}
      <ActionButton label="Reset" role="admin" opens={<ResetDialog name={name} />} />
    </div>
  );
}

function Failure({ failure }: Projection) {
  if (!failure) return UNKNOWN;
  const { error, cursor, eventType, attempts } = failure;
  return (
    <>
      {error}
      <small>
        event {cursor}
        {eventType && ` (${eventType})`}, {plural(attempts, "attempt")}
      </small>
    </>
  );
}

const COLUMNS: Column<Projection>[] = [
  { title: "Projection", cell: ({ name }) => <TargetLink target={{ grain: `${name}/main` }} text={name} /> },
  { title: "Status", cell: ({ status, failure }) => <Badge text={status} tone={failure && "bad"} /> },
  { title: "Cursor", cell: ({ cursor }) => cursor },
  {
    title: "Lag",
    kind: "number",
    cell: ({ lag, lagSeconds }) => (lag > 0 ? `${plural(lag, "event")}, ${duration(lagSeconds)}` : "none"),
  },
  { title: "Error", kind: "prose", cell: Failure },
  { title: "Actions", kind: "buttons", cell: Buttons },
];

export function Projections() {
  const projections = usePoll((get) => get<List<Projection>>("/v1/projections"), [], { intervalMs: 3_000 });
  return (
    <DurablePage>
      <Card title="Projections" command={["projection", "list"]}>
        <Stored from={projections}>
          {({ items }) => (
            <>
              <Table
                rows={items}
                rowKey={({ name }) => name}
                columns={COLUMNS}
                empty="This node has no projection."
              />
              {items.some(({ failure }) => failure) && (
                <p class="footnote">
                  A stopped projection retries its event, and continues when the cause is removed.
                </p>
              )}
            </>
          )}
        </Stored>
      </Card>
    </DurablePage>
  );
}
