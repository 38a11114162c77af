import type { Values } from "./metrics";
import { MAX_POINTS, MIN_INTERVAL_MS, type Point, type Recorder } from "./trend";
import type { List, Member } from "./types";

// A roll can reject a version within seconds, so the first reading of a new process must count.
const MAX_NEW_SECONDS = 60;
const AT_START = { uptimeSeconds: 0, outcomes: { handled: 0, failures: 0 } };

/** The name under which the outcomes of kinds list the version of a member. */
export const versionOf = ({ appVersion, appBuild }: Member) => appVersion ?? appBuild ?? "";

/** The key of a rate in a point. */
export const seriesOf = (counter: "handled" | "failures", version: string) => `${counter} ${version}`;

/** Compares each member with itself, because the totals of a version jump whenever a roll restarts one. */
function ratesByVersion(members: Member[], earlier: Member[]): Values {
  const rates: Values = new Map();
  for (const now of members) {
    const { uptimeSeconds = 0 } = now;
    const before =
      earlier.find(
        ({ id, birthdate, outcomes }) => id === now.id && birthdate === now.birthdate && outcomes,
      ) ?? (uptimeSeconds < MAX_NEW_SECONDS ? AT_START : undefined);
    const seconds = uptimeSeconds - (before?.uptimeSeconds ?? 0);
    if (!now.outcomes || !before?.outcomes || seconds <= 0) continue;
    for (const counter of ["handled", "failures"] as const) {
      const key = seriesOf(counter, versionOf(now));
      const increase = Math.max(now.outcomes[counter] - before.outcomes[counter], 0);
      rates.set(key, (rates.get(key) ?? 0) + increase / seconds);
    }
  }
  return rates;
}

/** Records the messages and the failures of each version. The keys of `values` are the versions, with their numbers of members. */
export function recordVersions(): Recorder {
  let earlier: Member[] = [];
  let points: Point[] = [];
  return async (get, followsGap) => {
    if (Date.now() - (points.at(-1)?.time ?? 0) >= MIN_INTERVAL_MS) {
      const { items } = await get<List<Member>>("/v1/nodes", { details: true });
      const values: Values = new Map();
      for (const member of items)
        if (member.outcomes) values.set(versionOf(member), (values.get(versionOf(member)) ?? 0) + 1);
      const rates = followsGap ? undefined : ratesByVersion(items, earlier);
      points = [...points, { time: Date.now(), values, rates }].slice(-MAX_POINTS);
      earlier = items;
    }
    return { points, latest: [], silent: [] };
  };
}
