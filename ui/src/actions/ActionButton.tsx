import type { VNode } from "preact";
import { dialog } from "../components/Dialog";
import { useCluster } from "../state/cluster";
import { hasRole } from "../state/identity";

/** Opens the dialog of an action. All actions of the console require the role operator. */
export function ActionButton({
  label,
  opens,
  isPrimary,
}: {
  label: string;
  opens: VNode;
  isPrimary?: boolean;
}) {
  const isAllowed = hasRole(useCluster().role, "operator");
  return (
    <button
      class={isPrimary ? "primary" : undefined}
      disabled={!isAllowed}
      title={isAllowed ? undefined : "Requires the role operator"}
      onClick={() => dialog.set(opens)}
    >
      {label}
    </button>
  );
}
