import { useMemo, useState } from "preact/hooks";
import { MAX_TAIL_LENGTH, TAIL_LENGTH } from "../../api/feed";
import { logTail } from "../../api/log";
import type { LogLine } from "../../api/types";
import { Badge, type Tone } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { Loaded } from "../../components/Loaded";
import { Older } from "../../components/Older";
import { Table, type Column } from "../../components/Table";
import { Time } from "../../components/Time";
import { usePoll } from "../../state/poll";
import { jsonText } from "../../text/json";
import { flag } from "../../text/shell";

const LEVELS: [level: string, title: string][] = [
  ["", "All levels"],
  ["info", "Info and above"],
  ["warn", "Warnings and errors"],
  ["error", "Errors"],
];
const TONES: Record<string, Tone> = { warn: "warning", error: "bad", fatal: "bad", panic: "bad" };

function Text({ line: { ts, level, logger, msg, ...fields } }: { line: LogLine }) {
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${jsonText(value)}`);
  return (
    <div>
      {msg}
      <small>
        <code>{pairs.join(" ")}</code>
      </small>
    </div>
  );
}

export const LOG_COLUMNS: Column<{ id: number; line: LogLine }>[] = [
  { title: "Time", cell: ({ line }) => <Time at={line.ts} /> },
  { title: "Level", cell: ({ line }) => <Badge text={line.level} tone={TONES[line.level]} /> },
  { title: "Logger", cell: ({ line }) => line.logger },
  { title: "Message", kind: "prose", cell: ({ line }) => <Text line={line} /> },
];

export function Log({ node, level, grep }: { node: string; level?: string; grep?: string }) {
  const [isPaused, setPaused] = useState(false);
  const [limit, setLimit] = useState(TAIL_LENGTH);
  const tail = useMemo(() => logTail({ node, level, grep }, limit), [node, level, grep, limit]);
  const lines = usePoll(tail, [tail], { isPaused });
  return (
    <Card title="Log" command={["logs", "--node", node, ...flag("level", level), ...flag("grep", grep)]}>
      <div class="filters">
        <TextFilter name="grep" label="Text in the line" />
        <ChoiceFilter name="level" label="Level" choices={LEVELS} />
        <button onClick={() => setPaused(!isPaused)}>{isPaused ? "Resume" : "Pause"}</button>
      </div>
      <Loaded from={lines}>
        {(rows) => (
          <>
            <Table
              rows={rows}
              rowKey={({ id }) => String(id)}
              columns={LOG_COLUMNS}
              empty="The log is empty."
              filters={[level, grep]}
            />
            {rows.length === limit && <Older limit={limit} max={MAX_TAIL_LENGTH} setLimit={setLimit} />}
          </>
        )}
      </Loaded>
    </Card>
  );
}
