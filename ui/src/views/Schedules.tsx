import { ActionButton } from "../actions/ActionButton";
import { toggleSchedule } from "../actions/change";
import { Confirm } from "../actions/Confirm";
import { gatherList } from "../api/gather";
import type { Schedule } from "../api/types";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { AddressLink } from "../components/TargetLink";
import { usePoll } from "../state/poll";
import { duration } from "../text/format";
import { byText } from "../text/order";

function Rule({ schedule: { expression, everyMs } }: { schedule: Schedule }) {
  if (expression) return <code>{expression}</code>;
  return <>{everyMs ? `every ${duration(everyMs / 1000)}` : "once"}</>;
}

function Toggle({ schedule }: { schedule: Schedule }) {
  const verb = schedule.paused ? "Resume" : "Pause";
  return (
    <ActionButton
      label={verb}
      opens={<Confirm verb={verb} subject={schedule.ref} change={toggleSchedule(schedule)} />}
    />
  );
}

const COLUMNS: Column<Schedule>[] = [
  { title: "Reference", kind: "prose", cell: (schedule) => <span class="name">{schedule.ref}</span> },
  { title: "To", kind: "prose", cell: (schedule) => <AddressLink address={schedule.target} /> },
  { title: "Rule", cell: (schedule) => <Rule schedule={schedule} /> },
  {
    title: "Next",
    cell: ({ paused, dueInMs }) =>
      paused ? <Badge text="paused" /> : `in ${duration(Math.max(dueInMs, 0) / 1000)}`,
  },
  { title: "Member", cell: (schedule) => <MemberLink name={schedule.node} /> },
  { title: "Actions", kind: "buttons", cell: (schedule) => <Toggle schedule={schedule} /> },
];

export function Schedules() {
  const schedules = usePoll(
    (get) =>
      gatherList<Schedule>(
        get,
        "/v1/schedules",
        {},
        byText((schedule) => schedule.ref),
      ),
    [],
    { isScan: true },
  );
  return (
    <Page
      title="Schedules"
      summary="Messages that are sent later or repeatedly. Reminders are on the pages of their actors."
    >
      <Card title="Schedules" command={["schedule", "list"]}>
        <Loaded from={schedules}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={({ node, ref }) => node + ref}
              columns={COLUMNS}
              empty="No schedules."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
