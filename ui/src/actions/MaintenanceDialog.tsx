import { useState } from "preact/hooks";
import { Field } from "../components/Field";
import { maintain } from "./change";
import { Confirm } from "./Confirm";

export function MaintenanceDialog({ verb, node }: { verb: "Cordon" | "Drain"; node: string }) {
  const [reason, setReason] = useState("");
  return (
    <Confirm
      verb={verb}
      subject={node}
      change={maintain(verb === "Drain" ? "drain" : "cordon", node, reason)}
    >
      <Field label="Reason" note="optional">
        <input maxLength={500} value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </Field>
    </Confirm>
  );
}
