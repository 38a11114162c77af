import { Fragment } from "preact";
import { Icon } from "../components/Icon";
import { href } from "../state/route";
import { entriesOf, entryOf, SECTIONS, type Entry } from "./views";

const firstViewOf = (entries: Entry[]) => href(entries.flatMap(({ views }) => Object.keys(views))[0] ?? "");

export function Navigation({ view }: { view: string }) {
  const current = entryOf(view);
  const mark = (entry: Entry) => (entry === current ? "page" : undefined);
  return (
    <nav aria-label="Views">
      {SECTIONS.map((section) => {
        const entries = entriesOf(section);
        const isOpen = entries.some((entry) => entry === current);
        return (
          <Fragment key={section.title}>
            <a href={firstViewOf(entries)} class={isOpen ? "open" : undefined} aria-current={mark(section)}>
              <Icon name={section.icon} /> {section.title}
            </a>
            {isOpen && section.below && (
              <div class="below" role="group" aria-label={section.title}>
                {section.below.map((entry) => (
                  <a key={entry.title} href={firstViewOf([entry])} aria-current={mark(entry)}>
                    {entry.title}
                  </a>
                ))}
              </div>
            )}
          </Fragment>
        );
      })}
    </nav>
  );
}
