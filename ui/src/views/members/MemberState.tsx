import type { Member } from "../../api/types";
import { Badge } from "../../components/Badge";
import { clock } from "../../text/format";

export const failure = ({ since }: Member) => (since ? `Failed at ${clock(since)}.` : "Failed.");

export function MemberState({ member }: { member: Member }) {
  return (
    <span class="badges">
      <Badge text={member.state} />
      {member.leader && <Badge text="leader" tone="info" />}
      {member.ready === false && member.state === "active" && <Badge text="not ready" />}
      {member.impl === "go" && <Badge text="Go" />}
    </span>
  );
}
