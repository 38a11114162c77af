import { useMemo } from "preact/hooks";
import type { Get } from "../api/client";
import { absentIf, type Problem } from "../api/problem";
import type { DiscoveryProvider, List, LogLine, Version } from "../api/types";
import type { Query } from "../api/url";
import { Badge } from "../components/Badge";
import { Card } from "../components/Card";
import { Notice } from "../components/Notice";
import { Page } from "../components/Page";
import { Table, type Column } from "../components/Table";
import { usePoll } from "../state/poll";
import { advice, duration, sentence } from "../text/format";
import { LOG_COLUMNS } from "../views/members/Log";
import { SignInForm } from "./SignIn";

const WARNINGS = 5;

function remedyOf({ state, addresses }: DiscoveryProvider): string {
  if (state === "failing") return "Repair the provider, or correct its settings and restart this node.";
  if (state === "starting") return "Its first search has not ended.";
  if (addresses.length === 0) return "Start other nodes, or check its settings.";
  return "If members are missing, start their nodes, and check that these addresses are complete and reachable.";
}

const PROVIDER_COLUMNS: Column<DiscoveryProvider>[] = [
  { title: "Provider", cell: ({ name }) => <span class="name">{name}</span> },
  { title: "State", cell: ({ state }) => <Badge text={state} /> },
  {
    title: "Result",
    kind: "prose",
    cell: ({ addresses, lastError }) => lastError ?? ([...new Set(addresses)].join(", ") || "No address."),
  },
  { title: "Remedy", kind: "prose", cell: remedyOf },
];

/** Returns a function that reads what the caller may. It does not repeat a refused request, because each is audited. */
function diagnosis() {
  const refused = new Set<string>();
  return async (get: Get) => {
    async function read<T>(path: string, query?: Query): Promise<T | undefined> {
      const document = refused.has(path) ? undefined : await get<T>(path, query).catch(absentIf(401, 403));
      if (!document) refused.add(path);
      return document;
    }
    const [version, discovery, log] = await Promise.all([
      read<Version>("/v1/version"),
      read<List<DiscoveryProvider>>("/v1/discovery").catch(absentIf(501)),
      read<List<LogLine>>("/v1/logs", { level: "warn", limit: WARNINGS }),
    ]);
    return { version, providers: discovery?.items, lines: log?.items };
  };
}

/** The page of a node that has not completed its start. Such a node serves only a few resources about itself. */
export function Starting({ problem }: { problem: Problem }) {
  const { data } = usePoll(useMemo(diagnosis, []), []);
  const { version, providers = [], lines } = data ?? {};
  const warnings = lines?.map((line, id) => ({ id, line })).reverse() ?? [];
  const needsRole = data && !lines;
  return (
    <main class="entrance starting">
      <Page
        title={`${version?.node ?? "This node"} is starting`}
        summary={`${version ? `It has waited for ${duration(version.uptimeSeconds)}. ` : ""}The console opens when the start is complete.`}
      >
        <Notice tone="warning" title={sentence(problem.message)}>
          {problem.hint && advice(problem.hint)}
        </Notice>
        {providers.length > 0 && (
          <Card title="Discovery" command={["cluster", "discovery"]}>
            <Table rows={providers} rowKey={({ name }) => name} columns={PROVIDER_COLUMNS} empty="" />
          </Card>
        )}
        {warnings.length > 0 && (
          <Card title="Latest warnings" command={["logs", "--level", "warn"]}>
            <Table rows={warnings} rowKey={({ id }) => String(id)} columns={LOG_COLUMNS} empty="" />
          </Card>
        )}
        {needsRole && (
          <Card
            title={
              version ? "Sign in as an operator to see the log" : "Sign in to see what the node waits for"
            }
          >
            <div class="padded">
              <SignInForm />
            </div>
          </Card>
        )}
      </Page>
    </main>
  );
}
