import type { ComponentChildren } from "preact";
import type { Words } from "../text/shell";
import { Command } from "./Command";

export function Card({
  title,
  command,
  action,
  children,
}: {
  title: string;
  command?: Words;
  /** A button beside the title. */
  action?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {action}
        {command && <Command words={command} />}
      </header>
      {children}
    </section>
  );
}
