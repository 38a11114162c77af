import { useState } from "preact/hooks";
import type { PlacementRule, Policy } from "../api/types";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { useCluster } from "../state/cluster";
import { Confirm } from "./Confirm";
import { KindField } from "./KindField";
import { ALL_KINDS, changePolicy } from "./placement";

const STRATEGIES = ["default", "rr", "random", "local", "least-load", "weighted", "hash"];
const NO_POLICY: Policy = { strategy: "default" };

interface ChoicesProps {
  label: string;
  /** Those that members have now. The policy may name others. */
  known: string[];
  value?: string[];
  onChange: (value: string[]) => void;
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
            onChange={() =>
              onChange(value.includes(name) ? value.filter((one) => one !== name) : [...value, name])
            }
          >
            {name}
          </Checkbox>
        ))}
      </div>
    </div>
  );
}

/** Changes the policy of `scope`. Without that, the user chooses the kind. */
export function PolicyDialog({ policies, scope }: { policies: PlacementRule[]; scope?: string }) {
  const [chosen, setChosen] = useState("");
  const [edits, setEdits] = useState<Partial<Policy>>({});
  const members = useCluster().members.data ?? [];
  const zones = members.flatMap(({ nodeZone }) => nodeZone ?? []);
  const kind = scope ?? (chosen.toLowerCase() || ALL_KINDS);
  const before = policies.find((one) => one.scope === kind) ?? NO_POLICY;
  const policy = { ...before, ...edits };
  const edit = (more: Partial<Policy>) => setEdits({ ...edits, ...more });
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
      onChange={(value) => edit({ [field]: value })}
    />
  );
  return (
    <Confirm verb="Set" subject={`the policy ${kind}`} change={changePolicy(kind, before, policy)}>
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
