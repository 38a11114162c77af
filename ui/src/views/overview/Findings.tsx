import type { Finding } from "../../api/types";
import { Badge } from "../../components/Badge";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { Paged } from "../../components/Pager";
import { usePoll } from "../../state/poll";
import { href } from "../../state/route";
import { advice, clock, sentence } from "../../text/format";
import { durableLink } from "../durable/link";

const FINDINGS_PER_PAGE = 20;
const CONSEQUENCES_PER_PAGE = 10;

const keyOf = ({ check, subject, detail }: Finding) => check + subject + detail;

/** Times in the text become local ones, like the others on the page. */
const describe = ({ detail }: Finding) =>
  sentence(detail.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, clock));

function linkOf({ resource }: Finding) {
  if (resource?.type === "member")
    return { href: href("member", { name: resource.name }), text: "Show the member" };
  if (resource?.type === "actor")
    return { href: href("actor", { name: resource.name }), text: "Show the actor" };
  return durableLink(resource);
}

function ResourceLink({ finding }: { finding: Finding }) {
  const link = linkOf(finding);
  return link ? <a href={link.href}>{link.text}</a> : null;
}

function Consequences({ findings }: { findings: Finding[] }) {
  if (findings.length === 0) return null;
  return (
    <Paged items={findings} size={CONSEQUENCES_PER_PAGE}>
      {(some) => (
        <ul class="consequences" aria-label="Consequences">
          {some.map((finding) => (
            <li key={keyOf(finding)}>
              {describe(finding)} {finding.resource?.type !== "member" && <ResourceLink finding={finding} />}
            </li>
          ))}
        </ul>
      )}
    </Paged>
  );
}

function Cause({ finding }: { finding: Finding }) {
  const { check, severity, remedy, nodes, consequences } = finding;
  const tone = severity === "critical" ? "bad" : "warning";
  return (
    <Notice tone={tone} title={describe(finding)}>
      {advice(remedy)} <ResourceLink finding={finding} />
      <Consequences findings={consequences} />
      <small class="origin">
        <Badge text={severity} tone={tone} /> Finding <code>{check}</code>
        {nodes && `, reported by ${nodes.join(", ")}`}
      </small>
    </Notice>
  );
}

export function Causes({ findings }: { findings: Finding[] }) {
  return (
    <Paged items={findings} size={FINDINGS_PER_PAGE}>
      {(some) => some.map((finding) => <Cause key={keyOf(finding)} finding={finding} />)}
    </Paged>
  );
}

export const useCheck = () =>
  usePoll((get) => get<{ findings: Finding[] }>("/v1/cluster/check"), [], {
    intervalMs: 10_000,
    isScan: true,
  });

export function Findings() {
  const check = useCheck();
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
            <Causes findings={findings} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
