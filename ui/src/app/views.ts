import type { ComponentChildren } from "preact";
import type { IconName } from "../components/Icon";
import type { Parameters } from "../state/route";
import { ActorView } from "../views/actor/ActorView";
import { GrainView } from "../views/actor/GrainView";
import { ActorList } from "../views/actors/ActorList";
import { Declared } from "../views/actors/Declared";
import { GrainList } from "../views/actors/GrainList";
import { Quarantine } from "../views/actors/Quarantine";
import { Tree } from "../views/actors/Tree";
import { DeadLetters } from "../views/DeadLetters";
import { Database } from "../views/durable/Database";
import { Activities, Messages } from "../views/durable/Messages";
import { Projections } from "../views/durable/Projections";
import { StoredGrains } from "../views/durable/StoredGrains";
import { Events } from "../views/Events";
import { Kinds } from "../views/kinds/Kinds";
import { KindView } from "../views/kinds/KindView";
import { Members } from "../views/members/Members";
import { MemberConfiguration, MemberLog, MemberStatus } from "../views/members/MemberPage";
import { Operations } from "../views/operations/Operations";
import { OperationView } from "../views/operations/OperationView";
import { RollView } from "../views/operations/RollView";
import { Overview } from "../views/overview/Overview";
import { Partitions } from "../views/Partitions";
import { Placement } from "../views/Placement";
import { ReplicatedData, ReplicatedValue } from "../views/ReplicatedData";
import { Schedules } from "../views/Schedules";
import { Search } from "../views/Search";
import { Top } from "../views/Top";

/** An entry of the navigation, with its views by the names of their routes. It links to the first. */
export interface Entry {
  title: string;
  views: Record<string, (parameters: Parameters) => ComponentChildren>;
}

/** An entry of the top level. The entries `below` it are shown while one of its or their views is open. */
interface Section extends Entry {
  icon: IconName;
  below?: Entry[];
}

export const SECTIONS: Section[] = [
  { title: "Overview", icon: "overview", views: { overview: Overview } },
  {
    title: "Members",
    icon: "members",
    views: { members: Members, member: MemberStatus, log: MemberLog, configuration: MemberConfiguration },
    below: [
      { title: "Operations", views: { operations: Operations, operation: OperationView } },
      { title: "Roll", views: { roll: RollView } },
      { title: "Partitions", views: { partitions: Partitions } },
    ],
  },
  { title: "Kinds", icon: "kinds", views: { kinds: Kinds, kind: KindView } },
  {
    title: "Actors",
    icon: "actors",
    views: {
      actors: ActorList,
      declared: Declared,
      grains: GrainList,
      tree: Tree,
      quarantine: Quarantine,
      actor: ActorView,
      grain: GrainView,
      search: Search,
    },
    below: [
      { title: "Top", views: { top: Top } },
      { title: "Schedules", views: { schedules: Schedules } },
    ],
  },
  { title: "Placement", icon: "placement", views: { placement: Placement } },
  {
    title: "Data",
    icon: "data",
    views: {},
    below: [
      {
        title: "Durable state",
        views: {
          database: Database,
          stored: StoredGrains,
          messages: Messages,
          activities: Activities,
          projections: Projections,
        },
      },
      { title: "Replicated data", views: { data: ReplicatedData, key: ReplicatedValue } },
    ],
  },
  {
    title: "Events",
    icon: "events",
    views: { events: Events },
    below: [{ title: "Dead letters", views: { "dead-letters": DeadLetters } }],
  },
];

export const entriesOf = (section: Section): Entry[] => [section, ...(section.below ?? [])];

export const entryOf = (view: string) =>
  SECTIONS.flatMap(entriesOf).find(({ views }) => Object.hasOwn(views, view));
