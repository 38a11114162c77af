import { kindKey } from "../../api/address";
import type { Get } from "../../api/client";
import { gather, type Gathered } from "../../api/gather";
import { ACTORS, DURATIONS, FAILED_ACTIVATIONS, FAILURES, GRAINS, HANDLED, RESTARTS } from "../../api/kinds";
import type { Kind, List } from "../../api/types";
import { Notice, ProblemNotice } from "../../components/Notice";
import { Page } from "../../components/Page";
import { usePoll } from "../../state/poll";
import { href, type Parameters } from "../../state/route";
import { useTrend } from "../../state/trend";
import { KindFailures } from "./KindFailures";
import { KindMembers } from "./KindMembers";
import { KindRules } from "./KindRules";
import { typeOf } from "./Kinds";
import { KindWork } from "./KindWork";

const FAMILIES = [ACTORS, GRAINS, HANDLED, FAILURES, RESTARTS, FAILED_ACTIVATIONS, DURATIONS];

/** Searches the lists, because a name from the address need not be valid in a path. */
async function findRegistrations(get: Get, name: string): Promise<Gathered<{ node: string; kind?: Kind }>> {
  const { items, silent } = await gather<List<Kind>>(get, "/v1/kinds");
  const isWanted = (kind: Kind) => kindKey(kind.name) === kindKey(name);
  return { items: items.map(({ node, items }) => ({ node, kind: items.find(isWanted) })), silent };
}

function Summary({ kind }: { kind: Kind }) {
  const { name, type, durable } = kind;
  return (
    <>
      A kind of {typeOf(kind)} · <a href={href(`${type}s`, { kind: name })}>Active {type}s</a>
      {durable && (
        <>
          {" "}
          · <a href={href("stored", { kind: name })}>Stored grains</a>
        </>
      )}
    </>
  );
}

export function KindView({ name = "" }: Parameters) {
  const registrations = usePoll((get) => findRegistrations(get, name), [name], { intervalMs: 15_000 });
  const trend = useTrend("all", FAMILIES, { isScan: true, kind: name });
  const kind = registrations.data?.items.find((one) => one.kind)?.kind;
  const lacking = registrations.data?.items.flatMap((one) => (one.kind ? [] : one.node)) ?? [];
  return (
    <Page title={kind?.name ?? name} summary={kind ? <Summary kind={kind} /> : "Kind"}>
      {registrations.problem && !registrations.data && <ProblemNotice problem={registrations.problem} />}
      {registrations.data && !kind && (
        <Notice tone="info" title="No responding member has registered this kind.">
          It can still have rules, and actors that other actors have spawned. See{" "}
          <a href={href("kinds")}>the registered kinds</a>.
        </Notice>
      )}
      <KindMembers name={name} isGrain={kind?.type === "grain"} lacking={lacking} trend={trend} />
      <KindWork name={name} trend={trend} />
      <KindFailures name={name} isDurable={kind?.durable !== undefined} />
      <KindRules name={name} kind={kind} />
    </Page>
  );
}
