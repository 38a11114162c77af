import { splitGrainId, type Target } from "../api/address";
import { path, type Query } from "../api/url";
import type { DeadLetter, Member, Operation, Schedule } from "../api/types";
import { flag, switchFlag, type Words } from "../text/shell";

/** A request that supports dry runs, and the command that does the same. */
export interface Change {
  /** By default, it is a POST. */
  method?: "PUT" | "PATCH" | "DELETE";
  path: string;
  query?: Query;
  body?: object;
  /** For a message whose receiver is not a durable grain. */
  refusesKey?: boolean;
  command: Words;
}

/** The options of its request. */
export const optionsOf = ({ method, query, body = {}, refusesKey }: Change) =>
  method === "DELETE" ? { method, query } : { method: method ?? ("POST" as const), query, body, refusesKey };

/** What a drain, a move or a rebalance may lose. By default, that is no state and no child. */
export type AcceptedLosses = "none" | "minor" | "all";

export function accepting(change: Change, losses: AcceptedLosses): Change {
  if (losses === "minor") return change;
  const [field, word] =
    losses === "all" ? ["acceptLosses", "--accept-losses"] : ["requireLossless", "--require-lossless"];
  return { ...change, body: { ...change.body, [field]: true }, command: [...change.command, word] };
}

/** Only a drain can be forced. */
export function maintain(
  action: "cordon" | "uncordon" | "drain",
  node: string,
  reason?: string,
  isForced?: boolean,
): Change {
  return {
    path: path`/v1/nodes/${node}/${action}`,
    body: { reason: reason || undefined, force: isForced || undefined },
    command: [action, node, ...flag("reason", reason), ...switchFlag("force", isForced)],
  };
}

/** The request has the id, because a present member may have the same name. */
export function forget({ id, name }: Member): Change {
  return { path: path`/v1/nodes/${id}/forget`, command: ["node", "forget", name] };
}

export function move(actor: string, to?: string): Change {
  return {
    path: path`/v1/actors/${actor}/move`,
    body: { to: to || undefined },
    command: ["move", actor, ...flag("to", to)],
  };
}

export function release(actor: string): Change {
  return { path: path`/v1/quarantine/${actor}/release`, command: ["quarantine", "release", actor] };
}

export function replay({ id, node }: DeadLetter): Change {
  return {
    path: "/v1/deadletters/replay",
    query: { node },
    body: { ids: [id] },
    command: ["deadletter", "replay", id, "--node", node],
  };
}

export function toggleSchedule({ ref, node, paused }: Schedule): Change {
  const action = paused ? "resume" : "pause";
  return {
    path: path`/v1/schedules/${ref}/${action}`,
    query: { node },
    command: ["schedule", action, ref, "--node", node],
  };
}

export function deleteKey(key: string): Change {
  return { method: "DELETE", path: path`/v1/data/${key}`, command: ["data", "delete", key] };
}

export function cancel({ id }: Operation): Change {
  return { path: path`/v1/operations/${id}/cancel`, command: ["op", "cancel", id] };
}

export function deliver(verb: "Send" | "Ask", target: Target, type: string, message: unknown): Change {
  const [resource, word] = verb === "Ask" ? ["ask", "ask"] : ["messages", "send"];
  const body = { type, message };
  const flags = ["--type", type, "--json", JSON.stringify(message)];
  if (target.grain !== undefined) {
    const [kind, name] = splitGrainId(target.grain);
    return {
      path: path`/v1/grains/${kind}/${name}/${resource}`,
      body,
      command: [word, target.grain, ...flags],
    };
  }
  return {
    path: path`/v1/actors/${target.actor}/${resource}`,
    query: { node: target.node },
    body,
    command: [word, target.actor, ...flags, ...flag("node", target.node)],
  };
}
