import type { ComponentChildren } from "preact";
import { ChoiceFilter } from "../../components/Filters";
import { Page } from "../../components/Page";
import { useCluster } from "../../state/cluster";
import { href, route } from "../../state/route";

const TABS = { actors: "Search", grains: "Grains", tree: "Tree", quarantine: "Quarantine" };

/** The frame of the views that list actors. */
export function ActorsPage({ children }: { children: ComponentChildren }) {
  return (
    <Page title="Actors" summary="The actors and grains of all members.">
      <nav class="tabs" aria-label="Actors">
        {Object.entries(TABS).map(([view, title]) => (
          <a key={view} href={href(view)} aria-current={view === route.get().view ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      {children}
    </Page>
  );
}

export function MemberFilter() {
  const ids = useCluster().members.data?.map(({ id }) => id) ?? [];
  return <ChoiceFilter name="node" label="Member" choices={[["", "All members"], ...ids]} />;
}
