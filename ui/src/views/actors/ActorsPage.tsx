import type { ComponentChildren } from "preact";
import { ChoiceFilter } from "../../components/Filters";
import { Page } from "../../components/Page";
import { Tabs } from "../../components/Tabs";
import { hasFailed, useCluster } from "../../state/cluster";

const TABS = {
  actors: "Actors",
  declared: "Declared",
  grains: "Active grains",
  tree: "Tree",
  quarantine: "Quarantine",
};

/** The frame of the views that list actors. */
export function ActorsPage({ children }: { children: ComponentChildren }) {
  return (
    <Page title="Actors" summary="The actors and grains of all members.">
      <Tabs label="Actors" views={TABS} />
      {children}
    </Page>
  );
}

export function MemberFilter() {
  const names = useCluster().members.data?.flatMap((member) => (hasFailed(member) ? [] : member.name)) ?? [];
  return <ChoiceFilter name="node" label="Member" choices={[["", "All members"], ...names]} />;
}
