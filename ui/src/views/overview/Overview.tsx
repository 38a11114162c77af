import { gather } from "../../api/gather";
import type { Member } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Page } from "../../components/Page";
import { Stat } from "../../components/Stat";
import { isUnreachable, useCluster } from "../../state/cluster";
import { usePoll } from "../../state/poll";
import { count } from "../../text/format";
import { AppVersionStat, MixedAppVersions } from "../members/AppVersions";
import { Calls } from "../traffic/Calls";
import { Messages } from "../traffic/Messages";
import { Findings } from "./Findings";
import { MemberTile } from "./MemberTile";

function sum<T>(items: T[] | undefined, value: (item: T) => number | undefined): string {
  const known = items?.flatMap((item) => value(item) ?? []);
  return count(known?.length ? known.reduce((a, b) => a + b) : undefined);
}

function Totals({ members }: { members?: Member[] }) {
  const letters = usePoll((get) => gather<{ total: number }>(get, "/v1/deadletters/stats"), [], {
    intervalMs: 10_000,
  });
  const reachable = members?.filter((member) => !isUnreachable(member));
  return (
    <dl class="stats">
      <Stat title="Members" value={count(reachable?.length)}>
        reachable, of {count(members?.length)}
      </Stat>
      <AppVersionStat members={members} />
      <Stat title="Actors" value={sum(members, (member) => member.actors)}>
        running now
      </Stat>
      <Stat title="Grains" value={sum(members, (member) => member.grains)}>
        active now
      </Stat>
      <Stat title="Messages" value={sum(members, (member) => member.mailbox)}>
        in mailboxes
      </Stat>
      <Stat title="Dead letters" value={sum(letters.data?.items, (stats) => stats.total)}>
        since the start
      </Stat>
    </dl>
  );
}

export function Overview() {
  const { members } = useCluster();
  return (
    <Page title="Overview" summary="The health of the cluster, and what runs on it.">
      <Totals members={members.data} />
      <MixedAppVersions members={members.data} />
      <Findings />
      <Card title="Members" command={["members"]}>
        <Loaded from={members}>
          {(all) => (
            <ul class="tiles">
              {all.map((member) => (
                <MemberTile key={member.id} member={member} />
              ))}
            </ul>
          )}
        </Loaded>
      </Card>
      <Calls nodes="all" />
      <Messages nodes="all" />
    </Page>
  );
}
