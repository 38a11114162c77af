import { useState } from "preact/hooks";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { accepting, type AcceptedLosses } from "./change";
import { Confirm } from "./Confirm";
import { KindField } from "./KindField";
import { LossChoice } from "./Losses";
import { rebalance } from "./placement";

export function RebalanceDialog() {
  const [by, setBy] = useState("count");
  const [kind, setKind] = useState("");
  const [movesNew, setMovesNew] = useState(false);
  const [losses, setLosses] = useState<AcceptedLosses>("minor");
  return (
    <Confirm verb="Rebalance" subject="the cluster" change={accepting(rebalance(by, kind, movesNew), losses)}>
      <Field label="By">
        <select value={by} onChange={(event) => setBy(event.currentTarget.value)}>
          <option value="count">Count of actors and grains</option>
          <option value="work">Work of the members</option>
        </select>
      </Field>
      <KindField all="All kinds" value={kind} onChange={setKind} />
      <Checkbox checked={movesNew} onChange={setMovesNew}>
        Also actors that have started or moved in the last minute
      </Checkbox>
      <LossChoice value={losses} onChange={setLosses} />
    </Confirm>
  );
}
