import { useMemo, useState } from "preact/hooks";
import type { List, PlacementRule, Policy } from "../api/types";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { Notice, ProblemNotice } from "../components/Notice";
import { useCluster } from "../state/cluster";
import { usePoll } from "../state/poll";
import { Confirm } from "./Confirm";
import { KindField } from "./KindField";
import { ALL_KINDS, changePolicy, NO_POLICY, policyOf } from "./placement";

const STRATEGIES = ["default", "rr", "random", "local", "least-load", "weighted", "hash"];

/** One action of the user. It is replayed on the current policy, and so keeps what others have changed. */
type Edit = (policy: Policy) => Partial<Policy>;

interface ChoicesProps {
  label: string;
  /** Those that members have now. The policy may name others. */
  known: string[];
  value?: string[];
  onChange: (name: string, isChosen: boolean) => void;
}

function Choices({ label, known, value = [], onChange }: ChoicesProps) {
  const [initial] = useState(value);
  const names = [...new Set([...known, ...initial, ...value])].sort();
  if (names.length === 0) return null;
  return (
    <div class="field" role="group" aria-label={label}>
      <span>{label}</span>
      <div class="choices">
        {names.map((name) => (
          <Checkbox
            key={name}
            checked={value.includes(name)}
            onChange={(isChosen) => onChange(name, isChosen)}
          >
            {name}
          </Checkbox>
        ))}
      </div>
    </div>
  );
}

/** Changes the policy of `scope`. Without that, the user chooses the kind. */
export function PolicyDialog({ scope }: { scope?: string }) {
  const [chosen, setChosen] = useState("");
  const [edits, setEdits] = useState<Edit[]>([]);
  const rules = usePoll((get) => get<List<PlacementRule>>("/v1/placement"), []);
  const members = useCluster().members.data ?? [];
  const zones = members.flatMap(({ nodeZone }) => nodeZone ?? []);
  const kind = scope ?? (chosen.toLowerCase() || ALL_KINDS);
  // A new policy replaces the default entirely, so it begins as a copy.
  const applied = rules.data && policyOf(rules.data.items, kind);
  const own = applied?.scope === kind ? applied : undefined;
  const before = applied ?? NO_POLICY;
  const firstVersion = useMemo(() => applied?.version, [kind, rules.data === undefined]);
  const policy = edits.reduce<Policy>((edited, edit) => ({ ...edited, ...edit(edited) }), before);
  const edit = (more: Partial<Policy>) => setEdits((earlier) => [...earlier, () => more]);
  const notice = (
    <>
      {rules.problem && <ProblemNotice problem={rules.problem} />}
      {applied?.version !== firstVersion && (
        <Notice tone="warning" title="The policy has changed since you opened it.">
          The form now shows the current policy with your edits.
        </Notice>
      )}
    </>
  );
  const choices = (
    field: "exclude" | "preferNodeZones" | "excludeNodeZones",
    label: string,
    known: string[],
  ) => (
    <Choices
      key={kind + field}
      label={label}
      known={known}
      value={policy[field]}
      onChange={(name, isChosen) =>
        setEdits((earlier) => [
          ...earlier,
          ({ [field]: names = [] }) => ({
            [field]: isChosen ? [...new Set([...names, name])] : names.filter((one) => one !== name),
          }),
        ])
      }
    />
  );
  // An edit of a form that is still empty would not mean what the user intends.
  if (!rules.data) return <Confirm verb="Set" subject={`the policy ${kind}`} notice={notice} />;
  return (
    <Confirm
      verb="Set"
      subject={`the policy ${kind}`}
      change={edits.length > 0 ? changePolicy(kind, own, policy) : undefined}
      notice={notice}
    >
      {!scope && <KindField all="All kinds without a policy" value={chosen} onChange={setChosen} />}
      <Field label="Strategy">
        <select value={policy.strategy} onChange={(event) => edit({ strategy: event.currentTarget.value })}>
          {STRATEGIES.map((strategy) => (
            <option key={strategy}>{strategy}</option>
          ))}
        </select>
      </Field>
      <Field label="Role" note="optional">
        <input
          name="role"
          value={policy.role ?? ""}
          onInput={(event) => edit({ role: event.currentTarget.value })}
        />
      </Field>
      {choices(
        "exclude",
        "Excluded members",
        members.map(({ name }) => name),
      )}
      {choices("preferNodeZones", "Preferred node zones", zones)}
      {choices("excludeNodeZones", "Excluded node zones", zones)}
      {(zones.length > 0 || before.spreadNodeZones) && (
        <Checkbox
          checked={policy.spreadNodeZones ?? false}
          onChange={() => edit({ spreadNodeZones: !policy.spreadNodeZones })}
        >
          Spread over node zones
        </Checkbox>
      )}
    </Confirm>
  );
}
