import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

interface Props {
  title: string;
  /** The line below the title. */
  summary: ComponentChildren;
  actions?: ComponentChildren;
  children: ComponentChildren;
}

export function Page({ title, summary, actions, children }: Props) {
  useEffect(() => {
    document.title = `${title} · goakt`;
  }, [title]);
  return (
    <>
      <header class="page-header">
        <div>
          <h1>{title}</h1>
          <p>{summary}</p>
        </div>
        <div class="buttons">{actions}</div>
      </header>
      {children}
    </>
  );
}
