import { ActionButton } from "../../actions/ActionButton";
import { hold } from "../../actions/change";
import { Confirm } from "../../actions/Confirm";
import { MessageButtons } from "../../actions/MessageButtons";
import { MoveDialog } from "../../actions/MoveDialog";
import { PinDialog } from "../../actions/PinDialog";
import { pathOf } from "../../api/address";
import type { Get } from "../../api/client";
import { gatherFrom } from "../../api/gather";
import { Problem } from "../../api/problem";
import type { Actor } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { MemberLink } from "../../components/MemberLink";
import { Page } from "../../components/Page";
import { NameLink } from "../../components/TargetLink";
import { usePoll } from "../../state/poll";
import { href, type Parameters } from "../../state/route";
import { count, duration } from "../../text/format";
import { Activity } from "./Activity";
import { MailboxCard } from "./Mailbox";

function ActorFacts({ actor }: { actor: Actor }) {
  const name = pathOf(actor);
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
        Parent: actor.parent && <NameLink name={name.slice(0, name.lastIndexOf("/"))} />,
        Children: children > 0 && <a href={href("actors", { parent: name })}>{count(children)}</a>,
        Placement: actor.singleton ? "singleton" : actor.relocatable ? "relocatable" : "not relocatable",
        Passivation: actor.passivation?.type,
        Supervisor: actor.supervisor?.strategy,
        History: <a href={href("operations", { actor: name })}>Moves and losses</a>,
        Address: <code>{actor.address}</code>,
      }}
    />
  );
}

/** A path on a GoAkt (Go) member has only the direct parent. Below the second level, only a search finds its node. */
async function findActor(get: Get, name: string): Promise<Actor> {
  const resource = path`/v1/actors/${name}`;
  try {
    return await get<Actor>(resource);
  } catch (error) {
    if (Problem.from(error).status !== 404 || !name.includes("/")) throw error;
    const [first, ...others] = (await gatherFrom<Actor>(get, "all", resource)).items.map(
      ({ document }) => document,
    );
    if (first?.impl !== "go" || others.length > 0) throw error;
    return first;
  }
}

function Hold({ actor }: { actor: Actor }) {
  const [verb, action] =
    actor.state === "suspended" ? (["Reinstate", "reinstate"] as const) : (["Suspend", "suspend"] as const);
  const name = pathOf(actor);
  return (
    <ActionButton label={verb} opens={<Confirm verb={verb} subject={name} change={hold(action, name)} />} />
  );
}

export function ActorView({ name = "" }: Parameters) {
  const polled = usePoll((get) => findActor(get, name), [name]);
  const actor = polled.data;
  // GoAkt (Go) members do not report a mailbox, and cannot hold its messages.
  const depth = polled.problem ? undefined : actor?.metrics.mailbox;
  const actions = actor && (
    <>
      {actor.relocatable && !actor.parent && (
        <ActionButton label="Move" opens={<MoveDialog actor={actor} />} />
      )}
      {actor.relocatable && !actor.parent && (
        <ActionButton label="Pin" opens={<PinDialog name={actor.name} node={actor.node} />} />
      )}
      {depth !== undefined && <Hold actor={actor} />}
      <MessageButtons target={{ actor: name }} kind={actor.actorKind} />
    </>
  );
  return (
    <Page title={name} summary="Actor" actions={actions}>
      {actor && !polled.problem && (
        <Activity key={name} metrics={actor.metrics} followsGap={polled.followsGap} />
      )}
      <Card title="Details" command={["get", name]}>
        <Loaded from={polled}>{(actor) => <ActorFacts actor={actor} />}</Loaded>
      </Card>
      {depth !== undefined && <MailboxCard target={{ actor: name }} depth={depth} />}
    </Page>
  );
}
