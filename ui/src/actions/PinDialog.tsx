import { useState } from "preact/hooks";
import { Field } from "../components/Field";
import { hasFailed, useCluster } from "../state/cluster";
import { Confirm } from "./Confirm";
import { pin } from "./placement";

/** Pins an actor, or grain/KIND/NAME. Without `name`, the user enters it. */
export function PinDialog({ name, node = "" }: { name?: string; node?: string }) {
  const [entered, setEntered] = useState("");
  const [chosen, setChosen] = useState(node);
  const members = useCluster().members.data?.filter((member) => !hasFailed(member));
  const target = name ?? entered.trim();
  const to = members?.some((member) => member.name === chosen) ? chosen : "";
  return (
    <Confirm
      verb="Pin"
      subject={name ?? "an actor or a grain"}
      change={target && to ? pin(target, to) : undefined}
    >
      {!name && (
        <Field label="Name" note="of an actor, or KIND/NAME of a grain">
          <input name="name" value={entered} onInput={(event) => setEntered(event.currentTarget.value)} />
        </Field>
      )}
      <Field label="To">
        <select value={to} onChange={(event) => setChosen(event.currentTarget.value)}>
          <option value="">Choose a member</option>
          {members?.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </Field>
    </Confirm>
  );
}
