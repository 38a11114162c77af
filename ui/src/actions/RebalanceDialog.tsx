import { useState } from "preact/hooks";
import { Field } from "../components/Field";
import { Confirm } from "./Confirm";
import { KindField } from "./KindField";
import { rebalance } from "./placement";

export function RebalanceDialog() {
  const [by, setBy] = useState("count");
  const [kind, setKind] = useState("");
  const [movesNew, setMovesNew] = useState(false);
  return (
    <Confirm verb="Rebalance" subject="the cluster" change={rebalance(by, kind, movesNew)}>
      <Field label="By">
        <select value={by} onChange={(event) => setBy(event.currentTarget.value)}>
          <option value="count">Count of actors and grains</option>
          <option value="work">Work of the members</option>
        </select>
      </Field>
      <KindField all="All kinds" value={kind} onChange={setKind} />
      <label class="check">
        <input type="checkbox" checked={movesNew} onChange={() => setMovesNew(!movesNew)} />
        Also actors that have started or moved in the last minute
      </label>
    </Confirm>
  );
}
