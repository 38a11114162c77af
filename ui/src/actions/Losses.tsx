import type { WithLosses } from "../api/types";
import { Checkbox } from "../components/Checkbox";
import { Notice } from "../components/Notice";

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

export function LosslessCheckbox(props: { checked: boolean; onChange: (checked: boolean) => void }) {
  return <Checkbox {...props}>Refuse to lose any state or child</Checkbox>;
}
