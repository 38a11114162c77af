import type { WithLosses } from "../api/types";
import { Checkbox } from "../components/Checkbox";
import { Notice } from "../components/Notice";
import type { AcceptedLosses } from "./change";

/** What a drain or a move loses, in its plan or in its result: one line for each kind. */
export function Losses({ of: { losses = [] } = {}, isPlan }: { of?: WithLosses; isPlan?: boolean }) {
  if (losses.length === 0) return null;
  const [sure, unsure] = isPlan ? ["Would lose", "May lose"] : ["Lost", "May have lost"];
  return (
    <Notice tone="warning" title="Losses">
      {losses.map(({ what, certain, summary }) => (
        <div key={what}>
          {certain ? sure : unsure} {summary}.
        </div>
      ))}
    </Notice>
  );
}

/** Two checkboxes, of which at most one is checked. */
export function LossChoice(props: { value: AcceptedLosses; onChange: (value: AcceptedLosses) => void }) {
  const choosing = (value: AcceptedLosses) => ({
    checked: props.value === value,
    onChange: (checked: boolean) => props.onChange(checked ? value : "minor"),
  });
  return (
    <>
      <Checkbox {...choosing("all")}>Accept the loss of state that has no snapshot</Checkbox>
      <Checkbox {...choosing("none")}>Refuse every loss, also of timers and idle grains</Checkbox>
    </>
  );
}
