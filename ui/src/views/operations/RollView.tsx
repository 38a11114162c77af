import { ActionButton } from "../../actions/ActionButton";
import { cancelRoll } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import type { Member, Roll } from "../../api/types";
import { versionOf } from "../../api/versions";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { Page } from "../../components/Page";
import { Restricted } from "../../components/Restricted";
import type { Column } from "../../components/Table";
import { hasFailed, useCluster } from "../../state/cluster";
import { usePoll } from "../../state/poll";
import { href } from "../../state/route";
import { advice, count, sentence, UNKNOWN } from "../../text/format";
import { MemberState } from "../members/MemberState";
import { RolledMembers, type RolledMember } from "./RolledMembers";
import { FailureCharts, KindsByVersion } from "./Versions";

/** By state. NODE is the member that the state is about. */
const STEPS: Record<string, string> = {
  checking: "Checking that the cluster is healthy.",
  draining: "Draining NODE.",
  drained: "NODE is drained.",
  running: "The command is updating NODE.",
  restarting: "Waiting for NODE to return.",
  settling: "Waiting for the cluster to settle.",
  watching: "Comparing the new version on NODE with the old one.",
  verifying: "The command is verifying NODE.",
  rejecting: "Rejecting the new version.",
  "taking-back": "Taking the work back from NODE.",
  undoing: "The command is restoring the old version on NODE.",
  returning: "Waiting for NODE to return with the old version.",
  paused: "The canaries are updated. Run the roll again to continue.",
  stopped: "The roll has stopped, and waits for an operator.",
  finished: "All members have been restarted.",
  undone: "The old version has been restored.",
  cancelled: "The roll was cancelled.",
};
const ENDS = ["finished", "undone", "cancelled"];

function liveColumns(members: Member[]): Column<RolledMember>[] {
  const live = (title: string, cell: Column<Member>["cell"], kind?: "number"): Column<RolledMember> => ({
    title,
    kind,
    cell: ({ name }) => {
      const member = members.find((one) => one.name === name && !hasFailed(one));
      return member ? cell(member) : UNKNOWN;
    },
  });
  return [
    live("State", (member) => <MemberState member={member} />),
    live("Version", (member) => versionOf(member) || UNKNOWN),
    live("Actors", ({ actors }) => count(actors), "number"),
    live("Grains", ({ grains }) => count(grains), "number"),
  ];
}

function Steps({ roll: { state, node = "the member", rejection, failure, result = {} } }: { roll: Roll }) {
  const members = useCluster().members.data ?? [];
  if (!state)
    return (
      <p class="empty">
        There has been no roll. To begin one, run <code>goaktctl cluster roll --exec COMMAND</code>.
      </p>
    );
  const nodes = result.nodes ?? [];
  const reasons = [...new Set([rejection, failure?.detail])].flatMap((reason) => reason || []);
  const done = nodes.filter(({ roll }) => roll === "restarted").length;
  return (
    <>
      <div class="padded">
        <p role="status">
          <Badge text={state} /> {STEPS[state]?.replace("NODE", () => node)}
        </p>
        <div class="progress">
          <progress
            class={state === "finished" ? "succeeded" : rejection || failure ? "failed" : undefined}
            value={done / (nodes.length || 1)}
            aria-label="Progress"
          />
          <small>
            {count(done)} of {count(nodes.length)} restarted
          </small>
        </div>
      </div>
      {reasons.length > 0 && (
        <Notice
          tone="bad"
          title={rejection ? "The new version was rejected." : "The roll has met a problem."}
        >
          {reasons.map((reason) => (
            <div key={reason}>{sentence(reason)}</div>
          ))}
          {failure?.hint && <div class="origin">{advice(failure.hint)}</div>}
        </Notice>
      )}
      <RolledMembers result={result} more={liveColumns(members)} />
    </>
  );
}

function LatestRoll() {
  const roll = usePoll((get) => get<Roll>("/v1/cluster/roll"), []);
  const state = roll.data?.state;
  const confirm = <Confirm verb="Abandon" subject="the roll" change={cancelRoll} />;
  return (
    <Card
      title="Latest roll"
      command={roll.data?.id ? ["op", "get", roll.data.id] : ["op", "list", "--type", "cluster.roll"]}
      action={state && !ENDS.includes(state) && <ActionButton label="Abandon" opens={confirm} />}
    >
      <Loaded from={roll}>{(roll) => <Steps roll={roll} />}</Loaded>
    </Card>
  );
}

export function RollView() {
  const summary = (
    <>
      A roll restarts one member at a time, and compares the new version with the old one.{" "}
      <a href={href("operations", { type: "cluster.roll" })}>All rolls</a>
    </>
  );
  return (
    <Page title="Roll" summary={summary}>
      <Restricted what="Following a roll">
        <LatestRoll />
      </Restricted>
      <FailureCharts />
      <KindsByVersion />
    </Page>
  );
}
