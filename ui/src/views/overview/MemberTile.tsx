import type { Member } from "../../api/types";
import { href } from "../../state/route";
import { count, duration } from "../../text/format";
import { Load, MemberState } from "../members/MemberState";

export function MemberTile({ member }: { member: Member }) {
  const figures = { Actors: member.actors, Grains: member.grains, Messages: member.mailbox };
  return (
    <li class="tile">
      <header>
        <a class="name" href={href("actors", { node: member.id })}>
          {member.id}
        </a>
        <MemberState member={member} />
      </header>
      <dl>
        {Object.entries(figures).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{count(value)}</dd>
          </div>
        ))}
      </dl>
      <Load label="Load" share={member.load} />
      <small>
        {member.problem ??
          (member.version && `Version ${member.version}, up ${duration(member.uptimeSeconds)}`)}
      </small>
    </li>
  );
}
