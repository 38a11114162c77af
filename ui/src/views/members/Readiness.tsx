import type { Finding, Health, Member } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { usePoll } from "../../state/poll";
import { sentence } from "../../text/format";
import { Causes, useCheck } from "../overview/Findings";

const concerns = (name: string, finding: Finding): boolean =>
  finding.subject === name ||
  finding.nodes?.includes(name) ||
  (finding.consequences ?? []).some((one) => concerns(name, one));

/** Why a member is not ready, and the findings about it, which have the remedies. */
export function Readiness({ member: { name } }: { member: Member }) {
  const health = usePoll((get) => get<Health>("/readyz", { node: name, verbose: true }), [name]);
  const findings = useCheck().data?.findings.filter((finding) => concerns(name, finding)) ?? [];
  return (
    <Card title="Why it is not ready" command={["health", "--node", name]}>
      <Loaded from={health}>
        {({ checks }) =>
          checks
            .filter(({ ok }) => !ok)
            .map(({ name, detail }) => (
              <Notice key={name} tone="warning" title={`The check ${name} fails.`}>
                {detail && sentence(detail)}
              </Notice>
            ))
        }
      </Loaded>
      <Causes findings={findings} />
    </Card>
  );
}
