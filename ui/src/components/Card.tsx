import type { ComponentChildren } from "preact";
import type { Words } from "../text/shell";
import { Command } from "./Command";

export function Card({
  title,
  command,
  children,
}: {
  title: string;
  command?: Words;
  children: ComponentChildren;
}) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {command && <Command words={command} />}
      </header>
      {children}
    </section>
  );
}
