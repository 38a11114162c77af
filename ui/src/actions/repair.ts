import { path } from "../api/url";
import { switchFlag } from "../text/shell";
import type { Change } from "./change";

// The changes of durable state.

export function retryMessage(id: string, force: boolean): Change {
  return {
    path: path`/v1/state/messages/${id}/retry`,
    query: force ? { force } : undefined,
    command: ["state", "retry", id, ...switchFlag("force", force)],
  };
}

export function dropMessage(id: string): Change {
  return { method: "DELETE", path: path`/v1/state/messages/${id}`, command: ["state", "drop", id] };
}

export function cancelReminder(grain: string, name: string): Change {
  return {
    method: "DELETE",
    path: path`/v1/state/actors/${grain}/reminders/${name}`,
    command: ["reminder", "cancel", grain, name],
  };
}

export function skipEvent(projection: string, cursor: string): Change {
  return {
    path: path`/v1/projections/${projection}/skip`,
    body: { cursor },
    command: ["projection", "skip", projection, cursor],
  };
}

export function resetProjection(projection: string, force: boolean): Change {
  return {
    path: path`/v1/projections/${projection}/reset`,
    body: { force },
    command: ["projection", "reset", projection, ...switchFlag("force", force)],
  };
}
