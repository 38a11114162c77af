import { ActionButton } from "../../actions/ActionButton";
import { MessageButtons } from "../../actions/MessageButtons";
import { PinDialog } from "../../actions/PinDialog";
import { splitGrainId } from "../../api/address";
import { absentIf } from "../../api/problem";
import type { Grain } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Page } from "../../components/Page";
import { useKinds } from "../../state/kinds";
import { usePoll } from "../../state/poll";
import type { Parameters } from "../../state/route";
import { duration } from "../../text/format";
import { Activity } from "./Activity";
import { StateCard, WaitingCards } from "./Durable";
import { MailboxCard } from "./Mailbox";
import { HistoryCard } from "./Timeline";

function GrainFacts({ grain, kind }: { grain: Grain; kind: string }) {
  return (
    <Facts
      facts={{
        State: (
          <span>
            <Badge text={grain.state} /> {grain.state === "inactive" && "Its next message activates it."}
          </span>
        ),
        Kind: <KindLink name={kind} />,
        Member: grain.node && <MemberLink name={grain.node} />,
        "Active for": grain.metrics && duration(grain.metrics.uptimeSeconds),
        "Idle timeout": grain.deactivateAfterMs && duration(grain.deactivateAfterMs / 1000),
        Address: grain.address && <code>{grain.address}</code>,
      }}
    />
  );
}

export function GrainView({ id = "" }: Parameters) {
  const [kind, name] = splitGrainId(id);
  const polled = usePoll<Grain>(
    async (get) =>
      (await get<Grain>(path`/v1/grains/${kind}/${name}`).catch(absentIf(404))) ?? { id, state: "inactive" },
    [id],
  );
  const kinds = useKinds().data;
  // The database may have rows for a kind that no member has.
  const isDurable = kinds?.every((one) => one.durable || one.name.toLowerCase() !== kind.toLowerCase());
  const metrics = polled.data?.metrics;
  const actions = (
    <>
      <ActionButton label="Pin" opens={<PinDialog name={`grain/${id}`} node={polled.data?.node} />} />
      <MessageButtons target={{ grain: id }} kind={kind} />
    </>
  );
  return (
    <Page title={id} summary="Grain" actions={actions}>
      {metrics && !polled.problem && <Activity key={id} metrics={metrics} followsGap={polled.followsGap} />}
      <div class="columns">
        <Card title="Details" command={["get", id]}>
          <Loaded from={polled}>{(grain) => <GrainFacts grain={grain} kind={kind} />}</Loaded>
        </Card>
        {isDurable && <StateCard id={id} />}
      </div>
      {metrics?.mailbox !== undefined && <MailboxCard target={{ grain: id }} depth={metrics.mailbox} />}
      {isDurable && <HistoryCard id={id} />}
      {isDurable && <WaitingCards id={id} />}
    </Page>
  );
}
