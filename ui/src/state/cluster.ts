import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Get } from "../api/client";
import type { Recorder } from "../api/trend";
import type { List, Member, Role } from "../api/types";
import { byText } from "../text/order";
import { setActorsOfLargestMember } from "./pace";
import { usePoll, useRefreshOnChange, type Polled } from "./poll";

/** What all views share. */
export interface Cluster {
  role: Role;
  members: Polled<Member[]>;
  /** Of the charts. They end with the caller's session. */
  recorders: Map<string, Recorder>;
}

export const ClusterContext = createContext<Cluster>({ role: "none", members: {}, recorders: new Map() });

export const useCluster = () => useContext(ClusterContext);

export const hasFailed = (member: Member) => member.state === "failed";

export const isUnreachable = (member: Member) => member.state === "suspect" || hasFailed(member);

async function loadDetails(get: Get): Promise<Member[]> {
  const { items } = await get<List<Member>>("/v1/nodes", { details: true });
  setActorsOfLargestMember(Math.max(...items.map(({ actors = 0, grains = 0 }) => actors + grains)));
  return items;
}

/** The states of the members are cheap and always current. Their numbers require a scan, and may be older. */
export function useMembers(): Polled<Member[]> {
  const states = usePoll((get) => get<List<Member>>("/v1/nodes"), []);
  const details = usePoll(loadDetails, [], { intervalMs: 3_000, isScan: true });

  const members = states.data?.items.toSorted(byText((member) => member.name)).map((member) => {
    const known = isUnreachable(member) ? undefined : details.data?.find(({ id }) => id === member.id);
    return { ...known, cordon: undefined, ...member, work: known?.work ?? member.work };
  });
  useRefreshOnChange(members?.map(({ id, state }) => id + state).join());
  return { data: members, problem: states.problem, slowSince: details.slowSince };
}
