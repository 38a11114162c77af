import { useState } from "preact/hooks";
import type { Actor } from "../api/types";
import { Field } from "../components/Field";
import { useCluster } from "../state/cluster";
import { move, requireLossless } from "./change";
import { Confirm } from "./Confirm";
import { LosslessCheckbox } from "./Losses";

export function MoveDialog({ actor }: { actor: Actor }) {
  const [to, setTo] = useState("");
  const [isLossless, setLossless] = useState(false);
  const others = useCluster().members.data?.filter(
    ({ name, state }) => name !== actor.node && state === "active",
  );
  return (
    <Confirm verb="Move" subject={actor.name} change={requireLossless(move(actor.name, to), isLossless)}>
      <Field label="To">
        <select value={to} onChange={(event) => setTo(event.currentTarget.value)}>
          <option value="">The member that a drain would choose</option>
          {others?.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </Field>
      <LosslessCheckbox checked={isLossless} onChange={setLossless} />
    </Confirm>
  );
}
