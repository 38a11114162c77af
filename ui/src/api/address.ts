import type { Actor } from "./types";

const GRAIN_PREFIX = "GoAktGrain.";
const ESCAPE_MARK = "x--";

/** A grain by KIND/NAME, or an actor by its path. Neither changes in a move. */
export type Target = { grain: string; actor?: never } | { actor: string; grain?: never };

/** GoAkt (Go) members report only the parent. */
export const pathOf = ({ path, parent, name }: Actor) => path ?? (parent ? `${parent}/${name}` : name);

/** The inverse of the escaping that lib/goakt/base/grain_id.h describes. */
function grainName(escaped: string): string {
  if (!escaped.startsWith(ESCAPE_MARK)) return escaped;
  try {
    return decodeURIComponent(escaped.slice(ESCAPE_MARK.length).replaceAll("_", "%"));
  } catch {
    return escaped;
  }
}

/** Parses "goakt://SYSTEM@HOST:PORT/PATH". Returns nothing for other texts. */
export function targetOf(address: string): Target | undefined {
  const [, parent, name] = /^goakt:\/\/[^@]*@[^/]*\/(?:(.+)\/)?([^/]+)$/.exec(address) ?? [];
  if (!name) return undefined;
  if (parent?.startsWith(GRAIN_PREFIX))
    return { grain: `${parent.slice(GRAIN_PREFIX.length)}/${grainName(name)}` };
  return { actor: parent ? `${parent}/${name}` : name };
}

/** Parses the path of an actor, or grain/KIND/NAME. */
export function targetOfName(name: string): Target {
  return name.startsWith("grain/") ? { grain: name.slice("grain/".length) } : { actor: name };
}

export function splitGrainId(id: string): [kind: string, name: string] {
  const [kind = "", ...name] = id.split("/");
  return [kind, name.join("/")];
}

/** Nodes ignore the case of a kind's name. */
export const kindKey = (kind: string) => kind.toLowerCase();
