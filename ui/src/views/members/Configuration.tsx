import type { List, Setting } from "../../api/types";
import { path } from "../../api/url";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { ChoiceFilter, TextFilter } from "../../components/Filters";
import { Loaded } from "../../components/Loaded";
import { Table, type Column } from "../../components/Table";
import { usePoll } from "../../state/poll";
import { UNKNOWN } from "../../text/format";

const isChanged = (setting: Setting) => setting.origin !== "default";

const COLUMNS: Column<Setting>[] = [
  { title: "Setting", cell: ({ key }) => <span class="name">{key}</span> },
  { title: "Value", kind: "prose", cell: ({ value }) => (value ? <code>{value}</code> : UNKNOWN) },
  { title: "Origin", cell: (one) => <Badge text={one.origin} tone={isChanged(one) ? "info" : undefined} /> },
  { title: "A change needs", cell: ({ reload }) => (reload ? "a reload" : "a restart") },
];

export function Configuration({
  node,
  search = "",
  showsAll,
}: {
  node: string;
  search?: string;
  showsAll: boolean;
}) {
  const settings = usePoll((get) => get<List<Setting>>(path`/v1/nodes/${node}/config`), [node], {
    intervalMs: 10_000,
  });
  const matches = (setting: Setting) => (showsAll || isChanged(setting)) && setting.key.includes(search);
  return (
    <Card
      title="Configuration"
      command={["config", "show", "--node", node, showsAll ? undefined : "--changed"]}
    >
      <div class="filters">
        <TextFilter name="key" label="Part of the name" />
        <ChoiceFilter
          name="settings"
          label="Settings"
          choices={[
            ["", "Without defaults"],
            ["all", "All settings"],
          ]}
        />
      </div>
      <Loaded from={settings}>
        {({ items }) => (
          <Table
            rows={items.filter(matches)}
            rowKey={({ key }) => key}
            columns={COLUMNS}
            empty="All settings have their defaults."
            filters={[search]}
          />
        )}
      </Loaded>
    </Card>
  );
}
