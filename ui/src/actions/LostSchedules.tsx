import type { PlannedSchedules } from "../api/types";
import { Notice } from "../components/Notice";
import { Paged } from "../components/Pager";
import { plural } from "../text/format";

const SCHEDULES_PER_PAGE = 8;

/** The schedules that a drain cannot hand over, in its plan and in its result. */
export function LostSchedules({ of: { schedules = [] } = {} }: { of?: PlannedSchedules }) {
  const lost = schedules.filter(({ to }) => !to);
  if (lost.length === 0) return null;
  return (
    <Notice tone="warning" title={`${plural(lost.length, "schedule")} will end when the member stops.`}>
      <Paged items={lost} size={SCHEDULES_PER_PAGE}>
        {(some) =>
          some.map(({ ref, target, reason }) => (
            <div key={ref}>
              <span class="name">{ref}</span> for {target}: {reason}
            </div>
          ))
        }
      </Paged>
    </Notice>
  );
}
