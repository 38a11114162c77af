import type { Member } from "../../api/types";
import { Badge } from "../../components/Badge";
import { clock } from "../../text/format";

export const failure = ({ since }: Member) => (since ? `Failed at ${clock(since)}.` : "Failed.");

/** It is not ready, although no operator has taken it out of service. */
export const isWaiting = ({ ready, state }: Member) =>
  ready === false && ["starting", "active", "paused", "cordoned"].includes(state);

export function MemberState({ member }: { member: Member }) {
  return (
    <span class="badges">
      <Badge text={member.state} />
      {member.leader && <Badge text="leader" tone="info" />}
      {isWaiting(member) && <Badge text="not ready" />}
      {member.impl === "go" && <Badge text="Go" />}
    </span>
  );
}
