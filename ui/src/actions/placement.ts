import type { PlacementRule, Policy } from "../api/types";
import { path } from "../api/url";
import { flag, type Words } from "../text/shell";
import type { Change } from "./change";

// The changes of placement rules, and the rebalance.

/** The policy under this name applies to all kinds without one of their own. */
export const ALL_KINDS = "default";

export const NO_POLICY: Policy = { strategy: "default" };

export const isPolicy = ({ version }: PlacementRule) => version !== undefined;

/** The policy that applies to a kind: its own, or else the default. */
export function policyOf(rules: PlacementRule[], kind: string): PlacementRule | undefined {
  const named = (scope: string) => rules.find((rule) => isPolicy(rule) && rule.scope === scope);
  return named(kind) ?? named(ALL_KINDS);
}

const POLICY_FLAGS: Record<keyof Policy, string> = {
  strategy: "strategy",
  role: "role",
  exclude: "exclude",
  preferNodeZones: "prefer-node-zone",
  excludeNodeZones: "exclude-node-zone",
  spreadNodeZones: "spread-node-zones",
};

const kindFlag = (kind: string) => (kind === ALL_KINDS ? [] : flag("kind", kind));

function policyFlags(policy: Policy, field: keyof Policy): Words {
  const value = policy[field];
  if (value === true) return [`--${POLICY_FLAGS[field]}`];
  if (!value || (field === "strategy" && value === "default")) return [];
  return [value].flat().flatMap((one) => flag(POLICY_FLAGS[field], one));
}

/** Sends only the fields that differ, and is refused if the policy is no longer `before`. Returns nothing if none differs. */
export function changePolicy(
  kind: string,
  own: PlacementRule | undefined,
  after: Policy,
): Change | undefined {
  const before = own ?? NO_POLICY;
  const fields = (Object.keys(POLICY_FLAGS) as (keyof Policy)[]).filter(
    (field) => policyFlags(before, field).join() !== policyFlags(after, field).join(),
  );
  if (fields.length === 0) return undefined;
  const reset = fields.filter((field) => policyFlags(after, field).length === 0);
  const set = fields.filter((field) => !reset.includes(field));
  return {
    method: "PATCH",
    version: own?.version ?? 0,
    path: path`/v1/placement/${kind}`,
    body: { ...Object.fromEntries(set.map((field) => [field, after[field]])), reset },
    command: [
      "placement",
      "set",
      ...kindFlag(kind),
      ...set.flatMap((field) => policyFlags(after, field)),
      ...reset.flatMap((field) => flag("reset", field)),
    ],
  };
}

export function removePolicy(kind: string): Change {
  return {
    method: "DELETE",
    path: path`/v1/placement/${kind}`,
    command: ["placement", "unset", ...kindFlag(kind)],
  };
}

export function setWeight(node: string, weight: number): Change {
  return {
    method: "PATCH",
    path: path`/v1/nodes/${node}`,
    body: { weight },
    command: ["node", "set", node, "--weight", String(weight)],
  };
}

export function pin(name: string, node: string): Change {
  return {
    method: "PUT",
    path: path`/v1/placement/pins/${name}`,
    body: { node },
    command: ["placement", "pin", name, node],
  };
}

export function unpin(name: string): Change {
  return { method: "DELETE", path: path`/v1/placement/pins/${name}`, command: ["placement", "unpin", name] };
}

export function rebalance(by: string, kind: string, movesNew: boolean): Change {
  // The command that is shown omits the default.
  const unlessDefault = by === "count" ? undefined : by;
  return {
    path: "/v1/placement/rebalance",
    body: {
      by: unlessDefault,
      kind: kind || undefined,
      minAgeMs: movesNew ? 0 : undefined,
    },
    command: [
      "placement",
      "rebalance",
      ...flag("by", unlessDefault),
      ...flag("kind", kind),
      ...flag("min-age", movesNew ? "0s" : ""),
    ],
  };
}
