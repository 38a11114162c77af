import { useState } from "preact/hooks";
import type { Actor } from "../api/types";
import { Field } from "../components/Field";
import { useCluster } from "../state/cluster";
import { move, accepting, type AcceptedLosses } from "./change";
import { Confirm } from "./Confirm";
import { LossChoice } from "./Losses";

export function MoveDialog({ actor }: { actor: Actor }) {
  const [to, setTo] = useState("");
  const [losses, setLosses] = useState<AcceptedLosses>("minor");
  const others = useCluster().members.data?.filter(
    ({ name, state }) => name !== actor.node && state === "active",
  );
  return (
    <Confirm verb="Move" subject={actor.name} change={accepting(move(actor.name, to), losses)}>
      <Field label="To">
        <select value={to} onChange={(event) => setTo(event.currentTarget.value)}>
          <option value="">The member that a drain would choose</option>
          {others?.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </Field>
      <LossChoice value={losses} onChange={setLosses} />
    </Confirm>
  );
}
