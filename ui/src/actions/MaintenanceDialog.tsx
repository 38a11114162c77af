import { useState } from "preact/hooks";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { maintain, accepting, type AcceptedLosses } from "./change";
import { Confirm } from "./Confirm";
import { LossChoice } from "./Losses";

export function MaintenanceDialog({ verb, node }: { verb: "Cordon" | "Drain"; node: string }) {
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  const [losses, setLosses] = useState<AcceptedLosses>("minor");
  return (
    <Confirm
      verb={verb}
      subject={node}
      change={accepting(maintain(verb === "Drain" ? "drain" : "cordon", node, reason, isForced), losses)}
    >
      <Field label="Reason" note="optional">
        <input maxLength={500} value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </Field>
      {verb === "Drain" && (
        <>
          <Checkbox checked={isForced} onChange={setForced}>
            Skip the checks, and override pins and policies
          </Checkbox>
          <LossChoice value={losses} onChange={setLosses} />
        </>
      )}
    </Confirm>
  );
}
