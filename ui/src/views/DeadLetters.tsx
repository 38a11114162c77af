import { ActionButton } from "../actions/ActionButton";
import { replay } from "../actions/change";
import { Confirm } from "../actions/Confirm";
import { gatherList } from "../api/gather";
import type { DeadLetter } from "../api/types";
import { Card } from "../components/Card";
import { TextFilter } from "../components/Filters";
import { Message } from "../components/Json";
import { Loaded } from "../components/Loaded";
import { MemberLink } from "../components/MemberLink";
import { Page } from "../components/Page";
import { Pager } from "../components/Pager";
import { Table, type Column } from "../components/Table";
import { AddressLink } from "../components/TargetLink";
import { Time } from "../components/Time";
import type { Parameters } from "../state/route";
import { useLimitedPages } from "../state/search";
import { newestFirst } from "../text/order";
import { flag } from "../text/shell";

const MAX_LIMIT = 10_000;

const COLUMNS: Column<DeadLetter>[] = [
  { title: "Time", cell: (letter) => <Time at={letter.time} /> },
  { title: "To", kind: "prose", cell: (letter) => <AddressLink address={letter.to} /> },
  {
    title: "Message",
    kind: "prose",
    cell: (letter) => <Message type={letter.type} contents={letter.message} />,
  },
  { title: "Reason", kind: "prose", cell: (letter) => letter.reason },
  { title: "Member", cell: (letter) => <MemberLink name={letter.node} /> },
  {
    title: "Actions",
    kind: "buttons",
    cell: (letter) =>
      letter.replayable && (
        <ActionButton
          label="Replay"
          opens={<Confirm verb="Replay" subject={letter.type} change={replay(letter)} />}
        />
      ),
  },
];

export function DeadLetters({ to, reason }: Parameters) {
  const letters = useLimitedPages(
    [to, reason],
    (get, limit) =>
      gatherList<DeadLetter>(
        get,
        "/v1/deadletters",
        { to, reason, limit },
        newestFirst((letter) => letter.time),
      ),
    { intervalMs: 3_000, maxLimit: MAX_LIMIT },
  );
  return (
    <Page
      title="Dead letters"
      summary="Messages that could not be delivered, or that their receivers do not handle."
    >
      <Card
        title="Newest first"
        command={["deadletter", "list", ...flag("to", to), ...flag("reason", reason)]}
      >
        <div class="filters" role="search">
          <TextFilter name="to" label="Receiver: NAME or grain/KIND/NAME" />
          <TextFilter name="reason" label="Reason contains" />
        </div>
        <Loaded from={letters.page}>
          {({ items }) => (
            <Table
              rows={items}
              rowKey={(letter) => letter.id}
              columns={COLUMNS}
              empty="No dead letters."
              filters={[to, reason]}
            />
          )}
        </Loaded>
        <Pager pages={letters} />
      </Card>
    </Page>
  );
}
