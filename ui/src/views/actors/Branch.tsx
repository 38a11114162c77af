import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Target } from "../../api/address";
import type { TreeNode } from "../../api/types";
import { Badge } from "../../components/Badge";
import { KindLink } from "../../components/KindLink";
import { TargetLink } from "../../components/TargetLink";
import { href } from "../../state/route";
import { count, plural } from "../../text/format";

const GRAINS = "grain/";

interface RowProps {
  name: string;
  label: ComponentChildren;
  of?: TreeNode;
  /** The address of the list that has all children. */
  all: string;
  child: (child: TreeNode) => ComponentChildren;
  startsOpen?: boolean;
}

function Row({ name, label, of, all, child, startsOpen = false }: RowProps) {
  const [isOpen, setOpen] = useState(startsOpen);
  const shown = of?.children ?? [];
  const more = of?.children ? (of.more ?? 0) : (of?.childCount ?? 0);
  return (
    <li>
      <div class="row">
        <button
          class="toggle"
          disabled={shown.length + more === 0}
          aria-expanded={isOpen}
          aria-label={`Children of ${name}`}
          onClick={() => setOpen(!isOpen)}
        />
        {label}
      </div>
      {isOpen && (
        <ul>
          {shown.map(child)}
          {more > 0 && (
            <li class="row more">
              <a href={all}>{count(more)} more…</a>
            </li>
          )}
        </ul>
      )}
    </li>
  );
}

function ActorBranch({ actor, target }: { actor: TreeNode; target: Target }) {
  const path = target.actor ?? actor.name;
  const label = (
    <>
      <TargetLink target={target} text={actor.name} />
      {!target.grain && (
        <span class="kind">
          <KindLink name={actor.kind} />
        </span>
      )}
      {actor.state && actor.state !== "running" && <Badge text={actor.state} />}
      <small>
        {count(actor.mailbox)} waiting · {count(actor.processed)} processed
      </small>
    </>
  );
  return (
    <Row
      name={actor.name}
      label={label}
      of={actor}
      all={href("actors", { parent: path })}
      child={(child) => (
        <ActorBranch key={child.name} actor={child} target={{ actor: `${path}/${child.name}` }} />
      )}
    />
  );
}

function GrainsBranch({ grains, node }: { grains: TreeNode; node: string }) {
  const kind = grains.name.slice(GRAINS.length);
  const label = (
    <>
      <span class="name">
        <KindLink name={kind} />
      </span>
      <span class="muted">{plural(grains.childCount ?? 0, "grain")}</span>
    </>
  );
  return (
    <Row
      name={kind}
      label={label}
      of={grains}
      all={href("grains", { kind, node })}
      child={(grain) => (
        <ActorBranch key={grain.name} actor={grain} target={{ grain: `${kind}/${grain.name}` }} />
      )}
    />
  );
}

/** A member with the children of its user guardian. */
export function MemberBranch({ node, guardian }: { node: string; guardian?: TreeNode }) {
  const child = (child: TreeNode) =>
    child.name.startsWith(GRAINS) ? (
      <GrainsBranch key={child.name} grains={child} node={node} />
    ) : (
      <ActorBranch key={child.name} actor={child} target={{ actor: child.name }} />
    );
  return (
    <Row
      name={node}
      label={<strong>{node}</strong>}
      of={guardian}
      all={href("actors", { node })}
      child={child}
      startsOpen
    />
  );
}
