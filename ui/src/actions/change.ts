import { splitGrainId, type Target } from "../api/address";
import { path, type Query } from "../api/url";
import type { DeadLetter, Member, Operation, Schedule } from "../api/types";
import { jsonText } from "../text/json";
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
  /** That the subject must still have. */
  version?: number;
  command: Words;
}

/** The options of its request. */
export const optionsOf = ({ method, query, body = {}, refusesKey, version }: Change) =>
  method === "DELETE"
    ? { method, query }
    : { method: method ?? ("POST" as const), query, body, refusesKey, version };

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

function pathOfTarget(target: Target): string {
  if (target.grain === undefined) return path`/v1/actors/${target.actor}`;
  const [kind, name] = splitGrainId(target.grain);
  return path`/v1/grains/${kind}/${name}`;
}

export const mailboxPath = (target: Target) => `${pathOfTarget(target)}/mailbox`;

export function deliver(verb: "Send" | "Ask", target: Target, type: string, message: unknown): Change {
  const [resource, word] = verb === "Ask" ? ["ask", "ask"] : ["messages", "send"];
  return {
    path: `${pathOfTarget(target)}/${resource}`,
    body: { type, message },
    command: [word, target.grain ?? target.actor, "--type", type, "--json", jsonText(message)],
  };
}

export function hold(action: "suspend" | "reinstate", actor: string): Change {
  return { path: path`/v1/actors/${actor}/${action}`, command: [action, actor] };
}

/** Without `type`, it purges all messages. */
export function purge(target: Target, type: string | undefined, acceptsLosses: boolean): Change {
  return {
    path: `${mailboxPath(target)}/purge`,
    body: { type, acceptLosses: acceptsLosses || undefined },
    command: [
      "mailbox",
      "purge",
      target.grain ?? target.actor,
      ...flag("type", type),
      ...switchFlag("accept-losses", acceptsLosses),
    ],
  };
}

export const cancelRoll: Change = {
  method: "DELETE",
  path: "/v1/cluster/roll",
  command: ["cluster", "roll", "--cancel"],
};
