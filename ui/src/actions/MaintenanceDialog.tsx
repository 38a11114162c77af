import { useState } from "preact/hooks";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { maintain, requireLossless } from "./change";
import { Confirm } from "./Confirm";
import { LosslessCheckbox } from "./Losses";

export function MaintenanceDialog({ verb, node }: { verb: "Cordon" | "Drain"; node: string }) {
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  const [isLossless, setLossless] = useState(false);
  return (
    <Confirm
      verb={verb}
      subject={node}
      change={requireLossless(
        maintain(verb === "Drain" ? "drain" : "cordon", node, reason, isForced),
        isLossless,
      )}
    >
      <Field label="Reason" note="optional">
        <input maxLength={500} value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </Field>
      {verb === "Drain" && (
        <>
          <Checkbox checked={isForced} onChange={setForced}>
            Skip the checks, and override pins and policies
          </Checkbox>
          <LosslessCheckbox checked={isLossless} onChange={setLossless} />
        </>
      )}
    </Confirm>
  );
}
