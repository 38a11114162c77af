import type { Loss, WithLosses } from "../api/types";
import { Checkbox } from "../components/Checkbox";
import { Notice } from "../components/Notice";
import { Paged } from "../components/Pager";
import { count, plural } from "../text/format";
import type { AcceptedLosses } from "./change";

const NAMES_PER_PAGE = 20;

function Names({ loss: { what, count: total, items } }: { loss: Loss }) {
  const unnamed = items.reduce((rest, item) => rest - item.count, total);
  return (
    <>
      <Paged items={items} size={NAMES_PER_PAGE}>
        {(some) => (
          <ul class="consequences">
            {some.map(({ name, count, reason }) => (
              <li>
                <span class="name">{name}</span>
                {what === "grains" && `: ${plural(count, "grain")}`}
                {reason && `: ${reason}`}
              </li>
            ))}
          </ul>
        )}
      </Paged>
      {unnamed > 0 && <small>The node has counted {count(unnamed)} more without their names.</small>}
    </>
  );
}

/** What a drain or a move loses, in its plan or in its result: one line for each kind, which opens to show the names. */
export function Losses({ of: { losses = [] } = {}, isPlan }: { of?: WithLosses; isPlan?: boolean }) {
  if (losses.length === 0) return null;
  const [sure, unsure] = isPlan ? ["Would lose", "May lose"] : ["Lost", "May have lost"];
  return (
    <Notice tone="warning" title="Losses">
      {losses.map((loss) => {
        const line = `${loss.certain ? sure : unsure} ${loss.summary}.`;
        if (loss.items.length === 0) return <div key={loss.what}>{line}</div>;
        return (
          <details key={loss.what}>
            <summary>{line}</summary>
            <Names loss={loss} />
          </details>
        );
      })}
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
