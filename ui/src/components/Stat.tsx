import type { ComponentChildren } from "preact";

/** One large figure. Several of them belong in a `<dl class="stats">`. */
export function Stat({
  title,
  value,
  children,
}: {
  title: string;
  value: string;
  children?: ComponentChildren;
}) {
  return (
    <div class="stat">
      <dt>{title}</dt>
      <dd class="figure">{value}</dd>
      {children && <dd class="muted">{children}</dd>}
    </div>
  );
}
