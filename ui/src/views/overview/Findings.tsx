import type { Finding } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { usePoll } from "../../state/poll";
import { advice, count, sentence } from "../../text/format";

const MAX_FINDINGS = 20;

export function Findings() {
  const check = usePoll((get) => get<{ findings: Finding[] }>("/v1/cluster/check"), [], {
    intervalMs: 10_000,
    isScan: true,
  });
  return (
    <Card title="Findings" command={["cluster", "check"]}>
      <Loaded from={check}>
        {({ findings }) => (
          <>
            {findings.length === 0 && (
              <Notice tone="good" title="The cluster is healthy.">
                No member reports a finding.
              </Notice>
            )}
            {findings.slice(0, MAX_FINDINGS).map(({ check, subject, detail, remedy, nodes }) => (
              <Notice key={check + subject + detail} tone="warning" title={sentence(detail)}>
                {advice(remedy)}
                <small>
                  Finding <code>{check}</code>
                  {nodes && `, reported by ${nodes.join(", ")}`}
                </small>
              </Notice>
            ))}
            {findings.length > MAX_FINDINGS && (
              <p class="footnote">And {count(findings.length - MAX_FINDINGS)} more.</p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
