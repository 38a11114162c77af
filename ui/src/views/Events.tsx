import { useMemo, useState } from "preact/hooks";
import { eventFeed, MAX_TAIL_LENGTH, TAIL_LENGTH } from "../api/feed";
import type { NodeEvent } from "../api/types";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { ChoiceFilter } from "../components/Filters";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Notice } from "../components/Notice";
import { Older } from "../components/Older";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { AddressLink } from "../components/TargetLink";
import { Time } from "../components/Time";
import { usePoll } from "../state/poll";
import type { Parameters } from "../state/route";
import { flag } from "../text/shell";

const SELECTIONS: [types: string, title: string][] = [
  ["", "All events"],
  ["actor.suspended,actor.restarted,actor.quarantined,actor.warning,actor.duplicate", "Failures of actors"],
  [
    "actor.started,actor.stopped,actor.passivated,actor.moved,actor.relocated,grain.moved",
    "Starts, stops and moves",
  ],
  ["node.joined,node.left,node.failed,node.forgotten,node.state,node.leader-changed", "Members"],
  ["finding.raised,finding.cleared", "Findings"],
  ["split-brain.paused,split-brain.down,split-brain.resolved,partitions.lost", "Splits and lost partitions"],
];

const COLUMNS: Column<NodeEvent>[] = [
  { title: "Time", cell: (event) => <Time at={event.time} /> },
  { title: "Type", cell: (event) => <Badge text={event.type} /> },
  { title: "Subject", kind: "prose", cell: (event) => event.actor && <AddressLink address={event.actor} /> },
  { title: "Reason", kind: "prose", cell: (event) => event.reason },
  { title: "Member", cell: (event) => <MemberLink name={event.node} /> },
];

function Gaps({ gaps }: { gaps: Record<string, string> }) {
  if (Object.keys(gaps).length === 0) return null;
  return (
    <Notice
      tone="warning"
      title="Some events are missing, because they occurred faster than the page reads them."
    >
      {Object.entries(gaps).map(([node, time]) => (
        <div key={node}>
          {node}, before <Time at={time} />
        </div>
      ))}
    </Notice>
  );
}

export function Events({ type = "" }: Parameters) {
  const [isPaused, setPaused] = useState(false);
  const [limit, setLimit] = useState(TAIL_LENGTH);
  const feed = usePoll(
    useMemo(() => eventFeed({ type }, limit), [type, limit]),
    [type, limit],
    { isPaused },
  );
  return (
    <Page title="Events" summary="What has happened on all members, newest first.">
      <Card
        title="Recent events"
        command={["events", "--follow", ...type.split(",").flatMap((one) => flag("type", one))]}
      >
        <div class="filters">
          <ChoiceFilter name="type" label="Types" choices={SELECTIONS} />
          <button onClick={() => setPaused(!isPaused)}>{isPaused ? "Resume" : "Pause"}</button>
        </div>
        <Loaded from={feed}>
          {({ items, gaps }) => (
            <>
              <Gaps gaps={gaps} />
              <Table
                rows={items}
                rowKey={(event) => event.id}
                columns={COLUMNS}
                empty="No events."
                filters={[type]}
              />
              {items.length === limit && <Older limit={limit} max={MAX_TAIL_LENGTH} setLimit={setLimit} />}
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
