import type { ComponentChildren } from "preact";
import type { IconName } from "../components/Icon";
import type { Parameters } from "../state/route";
import { ActorView } from "../views/actor/ActorView";
import { GrainView } from "../views/actor/GrainView";
import { ActorList } from "../views/actors/ActorList";
import { GrainList } from "../views/actors/GrainList";
import { Quarantine } from "../views/actors/Quarantine";
import { Tree } from "../views/actors/Tree";
import { DeadLetters } from "../views/DeadLetters";
import { Database } from "../views/durable/Database";
import { Activities, Messages } from "../views/durable/Messages";
import { Projections } from "../views/durable/Projections";
import { StoredGrains } from "../views/durable/StoredGrains";
import { Events } from "../views/Events";
import { Members } from "../views/members/Members";
import { MemberConfiguration, MemberLog, MemberStatus } from "../views/members/MemberPage";
import { Operations } from "../views/Operations";
import { Overview } from "../views/overview/Overview";
import { Partitions } from "../views/Partitions";
import { Placement } from "../views/Placement";
import { ReplicatedData, ReplicatedValue } from "../views/ReplicatedData";
import { Schedules } from "../views/Schedules";
import { Search } from "../views/Search";
import { Top } from "../views/Top";

/** An entry of the navigation, with its views by the names of their routes. It links to the first. */
interface Section {
  title: string;
  icon: IconName;
  views: Record<string, (parameters: Parameters) => ComponentChildren>;
}

export const SECTIONS: Section[] = [
  { title: "Overview", icon: "overview", views: { overview: Overview } },
  {
    title: "Members",
    icon: "members",
    views: { members: Members, member: MemberStatus, log: MemberLog, configuration: MemberConfiguration },
  },
  {
    title: "Actors",
    icon: "actors",
    views: {
      actors: ActorList,
      grains: GrainList,
      tree: Tree,
      quarantine: Quarantine,
      actor: ActorView,
      grain: GrainView,
      search: Search,
    },
  },
  {
    title: "Durable state",
    icon: "durable",
    views: {
      database: Database,
      stored: StoredGrains,
      messages: Messages,
      activities: Activities,
      projections: Projections,
    },
  },
  { title: "Replicated data", icon: "data", views: { data: ReplicatedData, key: ReplicatedValue } },
  { title: "Top", icon: "top", views: { top: Top } },
  { title: "Placement", icon: "placement", views: { placement: Placement } },
  { title: "Partitions", icon: "partitions", views: { partitions: Partitions } },
  { title: "Events", icon: "events", views: { events: Events } },
  { title: "Dead letters", icon: "letters", views: { "dead-letters": DeadLetters } },
  { title: "Schedules", icon: "schedules", views: { schedules: Schedules } },
  { title: "Operations", icon: "operations", views: { operations: Operations } },
];

export const sectionOf = (view: string) => SECTIONS.find(({ views }) => Object.hasOwn(views, view));
