import type { Member } from "../../api/types";
import { MemberLink } from "../../components/MemberLink";
import { hasFailed } from "../../state/cluster";
import { href } from "../../state/route";
import { brief, count, duration } from "../../text/format";
import { MemberActions } from "../members/MemberActions";
import { failure, isWaiting, MemberState } from "../members/MemberState";
import { Utilization } from "../members/Work";

function Figures({ member }: { member: Member }) {
  const figures = { Actors: member.actors, Grains: member.grains, Messages: member.mailbox };
  return (
    <>
      <dl>
        {Object.entries(figures).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{count(value)}</dd>
          </div>
        ))}
      </dl>
      {member.work && <Utilization label={`Load ${brief(member.work.load)} · Busy`} work={member.work} />}
      <small>
        {member.problem ??
          [
            member.appVersion && `App ${member.appVersion}`,
            member.version && `goaktd ${member.version}`,
            member.uptimeSeconds !== undefined && `up ${duration(member.uptimeSeconds)}`,
          ]
            .filter(Boolean)
            .join(" · ")}
      </small>
    </>
  );
}

export function MemberTile({ member }: { member: Member }) {
  return (
    <li class={hasFailed(member) ? "tile bad" : "tile"}>
      <header>
        <span class="name">
          <MemberLink name={member.name} />
        </span>
        <MemberState member={member} />
      </header>
      {hasFailed(member) ? (
        <>
          <p>{failure(member)} If it will not return, forget it.</p>
          <MemberActions member={member} />
        </>
      ) : (
        <Figures member={member} />
      )}
      {isWaiting(member) && <a href={href("member", { name: member.name })}>Why is it not ready?</a>}
    </li>
  );
}
