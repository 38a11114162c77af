import type { ComponentChildren } from "preact";
import type { Silence } from "../api/gather";
import type { Problem } from "../api/problem";
import { advice, sentence } from "../text/format";
import type { Tone } from "./Badge";
import { Icon } from "./Icon";

export function Notice({
  tone,
  title,
  children,
}: {
  tone: Tone;
  title: string;
  children?: ComponentChildren;
}) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon name={tone} />
      <div>
        <strong>{title}</strong>
        {children && <div>{children}</div>}
      </div>
    </div>
  );
}

/** Status 501 is not a fault: the node does not use that feature. */
export function ProblemNotice({ problem }: { problem: Problem }) {
  return (
    <Notice tone={problem.status === 501 ? "info" : "bad"} title={sentence(problem.message)}>
      {problem.hint && advice(problem.hint)}
    </Notice>
  );
}

export function SilentMembers({ silent }: { silent: Silence[] }) {
  if (silent.length === 0) return null;
  return (
    <Notice tone="warning" title="The data of some members is missing.">
      {silent.map(({ node, reason }) => (
        <div key={node}>
          {node}: {reason}
        </div>
      ))}
    </Notice>
  );
}
