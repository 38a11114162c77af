import { ActionButton } from "../../actions/ActionButton";
import { ALL_KINDS, policyOf } from "../../actions/placement";
import { PolicyDialog } from "../../actions/PolicyDialog";
import { kindKey, splitGrainId, targetOfName } from "../../api/address";
import type { Get } from "../../api/client";
import type { Actor, Kind, List, PlacementRule } from "../../api/types";
import { path } from "../../api/url";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { usePoll } from "../../state/poll";
import { href } from "../../state/route";
import { plural } from "../../text/format";
import { nameOf, PINS, POLICIES, Rules } from "../Placement";

// The pin of an actor does not name its kind, so each one costs a request.
const MAX_LOOKUPS = 20;

/** The kind is unknown if the actor does not run or respond, or if it is beyond MAX_LOOKUPS. */
async function kindsOfPins(get: Get, pins: PlacementRule[], isGrain: boolean) {
  let lookups = 0;
  return Promise.all(
    pins.map(async (pin) => {
      const target = targetOfName(nameOf(pin));
      if (target.grain !== undefined) return splitGrainId(target.grain)[0];
      if (isGrain) return "";
      if (++lookups > MAX_LOOKUPS) return undefined;
      return (await get<Actor>(path`/v1/actors/${target.actor}`).catch(() => undefined))?.actorKind;
    }),
  );
}

async function findRules(get: Get, name: string, isGrain: boolean) {
  const { items } = await get<List<PlacementRule>>("/v1/placement");
  const pins = items.filter(PINS.has);
  const kinds = await kindsOfPins(get, pins, isGrain);
  return {
    policy: policyOf(items, kindKey(name)),
    pins: pins.filter((_, i) => kindKey(kinds[i] ?? "") === kindKey(name)),
    unknownPins: kinds.filter((kind) => kind === undefined).length,
  };
}

export function KindRules({ name, kind }: { name: string; kind?: Kind }) {
  const isGrain = kind?.type === "grain";
  const rules = usePoll((get) => findRules(get, name, isGrain), [name, isGrain], { intervalMs: 10_000 });
  const mayAdd = kind && rules.data && rules.data.policy?.scope !== kindKey(name);
  return (
    <Card
      title="Placement rules"
      command={["placement", "get", "--kind", name]}
      action={mayAdd && <ActionButton label="Add a policy" opens={<PolicyDialog scope={kindKey(name)} />} />}
    >
      <Loaded from={rules}>
        {({ policy, pins, unknownPins }) => (
          <>
            {policy ? (
              <Rules columns={POLICIES.columns} rules={[policy]} />
            ) : (
              <p class="empty">No policy applies to this kind.</p>
            )}
            {policy?.scope === ALL_KINDS && (
              <p class="footnote">
                The kind has no policy of its own. A change of the default policy affects all such kinds.
              </p>
            )}
            {pins.length > 0 && (
              <>
                <h3>Pins</h3>
                <Rules columns={PINS.columns} rules={pins} />
              </>
            )}
            {unknownPins > 0 && (
              <p class="footnote">
                The kind of {plural(unknownPins, "pinned actor")} is unknown. See{" "}
                <a href={href("placement")}>all pins</a>.
              </p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
