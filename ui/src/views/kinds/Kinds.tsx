import { ACTORS, FAILURES, GRAINS, HANDLED, RESTARTS, totalOfKind } from "../../api/kinds";
import { readMetrics } from "../../api/metrics";
import type { Kind } from "../../api/types";
import { Card } from "../../components/Card";
import { KindLink } from "../../components/KindLink";
import { Loaded } from "../../components/Loaded";
import { Page } from "../../components/Page";
import { Table, type Column } from "../../components/Table";
import { useKinds } from "../../state/kinds";
import { usePoll } from "../../state/poll";
import { count } from "../../text/format";

export const typeOf = ({ type, durable }: Kind) => (durable ? `durable ${type}` : type);

export function Kinds() {
  const kinds = useKinds();
  const metrics = usePoll(
    (get) => readMetrics(get, "all", [ACTORS, GRAINS, HANDLED, FAILURES, RESTARTS]),
    [],
    {
      intervalMs: 5_000,
      isScan: true,
    },
  );
  return (
    <Page title="Kinds" summary="The types of actors and grains that the members have registered.">
      <Card title="Kinds" command={["kinds"]}>
        <Loaded from={metrics}>
          {({ items }) => {
            const total = (title: string, ...families: string[]): Column<Kind> => ({
              title,
              kind: "number",
              cell: ({ name }) => count(totalOfKind(items, name, ...families)),
            });
            const columns: Column<Kind>[] = [
              {
                title: "Kind",
                kind: "prose",
                cell: ({ name }) => (
                  <span class="name">
                    <KindLink name={name} />
                  </span>
                ),
              },
              { title: "Type", cell: typeOf },
              total("Active", ACTORS, GRAINS),
              total("Processed", HANDLED),
              total("Failures", FAILURES),
              total("Restarts", RESTARTS),
            ];
            return (
              <Loaded from={kinds}>
                {(rows) => (
                  <Table
                    rows={rows}
                    rowKey={({ name }) => name}
                    columns={columns}
                    empty="No member has registered a kind."
                  />
                )}
              </Loaded>
            );
          }}
        </Loaded>
      </Card>
    </Page>
  );
}
