import { ActionButton } from "../../actions/ActionButton";
import { MessageButtons } from "../../actions/MessageButtons";
import { MoveDialog } from "../../actions/MoveDialog";
import { PinDialog } from "../../actions/PinDialog";
import type { Actor } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Page } from "../../components/Page";
import { usePoll } from "../../state/poll";
import { href, type Parameters } from "../../state/route";
import { count, duration } from "../../text/format";
import { flag } from "../../text/shell";
import { Activity } from "./Activity";

function ActorFacts({ actor, name }: { actor: Actor; name: string }) {
  const { children, uptimeSeconds } = actor.metrics;
  return (
    <Facts
      facts={{
        State: (
          <span>
            <Badge text={actor.state} /> {actor.stateReason}
          </span>
        ),
        Kind: actor.actorKind && <KindLink name={actor.actorKind} />,
        Member: actor.node && <MemberLink name={actor.node} />,
        Uptime: duration(uptimeSeconds),
        Parent: actor.parent,
        Children: children > 0 && (
          <a href={href("actors", { parent: name, node: actor.node })}>{count(children)}</a>
        ),
        Placement: actor.singleton ? "singleton" : actor.relocatable ? "relocatable" : "not relocatable",
        Passivation: actor.passivation?.type,
        Supervisor: actor.supervisor?.strategy,
        Address: <code>{actor.address}</code>,
      }}
    />
  );
}

export function ActorView({ name = "", node }: Parameters) {
  const polled = usePoll((get) => get<Actor>(path`/v1/actors/${name}`, { node }), [name, node]);
  const actor = polled.data;
  const actions = actor && (
    <>
      {actor.relocatable && <ActionButton label="Move" opens={<MoveDialog actor={actor} />} />}
      {actor.relocatable && (
        <ActionButton label="Pin" opens={<PinDialog name={actor.name} node={actor.node} />} />
      )}
      <MessageButtons target={{ actor: name, node }} kind={actor.actorKind} />
    </>
  );
  return (
    <Page title={name} summary="Actor" actions={actions}>
      {actor && !polled.problem && (
        <Activity key={name} metrics={actor.metrics} followsGap={polled.followsGap} />
      )}
      <Card title="Details" command={["get", name, ...flag("node", node)]}>
        <Loaded from={polled}>{(actor) => <ActorFacts actor={actor} name={name} />}</Loaded>
      </Card>
    </Page>
  );
}
