// The parts of the schemas in docs/openapi.yaml that the console reads. GoAkt (Go) members omit the optional ones.

import type { FieldIndex } from "./durable";

export type Role = "none" | "viewer" | "operator" | "admin";

export interface List<T> {
  items: T[];
  next?: string;
}

export interface Index {
  version: string;
  caller: string;
  role: Role;
}

export interface Version {
  system: string;
  node: string;
  version: string;
  uptimeSeconds: number;
}

export interface ProblemDocument {
  status: number;
  code: string;
  detail: string;
  hint?: string;
}

/** A grain, whose name is grain/KIND/NAME, or a top-level actor with its descendants. */
export interface BusyActor {
  name: string;
  kind: string;
  grain: boolean;
  /** The average number of workers that run it. */
  workers: number;
}

export interface Work {
  /** The number of running and runnable actors for each worker. */
  load: number;
  utilization: number;
  workers?: number;
  busiest?: BusyActor[];
}

export interface Member {
  id: string;
  /** Other documents refer to a member by this. */
  name: string;
  host: string;
  adminPort?: number;
  state: string;
  since?: string;
  leader: boolean;
  impl: string;
  roles: string[];
  ready?: boolean;
  problem?: string;
  version?: string;
  /** The setting cluster.app-version. */
  appVersion?: string;
  appBuild?: string;
  birthdate?: string;
  outcomes?: Outcomes;
  uptimeSeconds?: number;
  actors?: number;
  grains?: number;
  mailbox?: number;
  /** Members that run GoAkt (Go) omit it. */
  work?: Work;
  weight?: number;
  nodeZone?: string;
  cordon?: { reason?: string };
}

export interface Finding {
  check: string;
  subject: string;
  detail: string;
  remedy: string;
  severity: "critical" | "warning";
  nodes?: string[];
  resource?: { type: string; name: string };
  consequences: Finding[];
}

export interface LogLine {
  ts: string;
  level: string;
  logger?: string;
  msg: string;
  [field: string]: unknown;
}

export interface Setting {
  key: string;
  value: string;
  origin: string;
  reload: boolean;
}

export interface Datacenter {
  id: string;
  name: string;
  region: string;
  zone: string;
  state: string;
  nodes: number;
  local: boolean;
  stale: boolean;
  store?: string;
  role?: string;
  successor?: string;
  replicas?: Replica[];
}

/** A standby server of the PostgreSQL that a datacenter serves. */
export interface Replica {
  name: string;
  synchronous?: boolean;
  lagSeconds?: number;
}

export interface Metrics {
  uptimeSeconds: number;
  processed: number;
  failures: number;
  restarts: number;
  children: number;
  mailbox?: number;
  ratePerSecond?: number;
}

export interface Actor {
  name: string;
  address: string;
  actorKind?: string;
  node: string;
  impl?: string;
  parent?: string;
  /** Of a child. */
  path?: string;
  state: string;
  stateReason?: string;
  relocatable: boolean;
  singleton?: boolean;
  passivation?: { type: string };
  supervisor?: { strategy?: string };
  metrics: Metrics;
}

export interface Grain {
  id: string;
  state: string;
  node?: string;
  address?: string;
  deactivateAfterMs?: number;
  metrics?: Metrics;
}

export interface TopRow extends Actor {
  ratePerSecond: number;
  waitSeconds?: number;
  workers?: number;
}

export interface TreeNode {
  name: string;
  kind?: string;
  state?: string;
  childCount?: number;
  mailbox?: number;
  processed?: number;
  children?: TreeNode[];
  more?: number;
}

export interface QuarantinedActor {
  name: string;
  actorKind: string;
  crashedAt: string;
  crashedOn: string;
  crashedOnName?: string;
  cause: string;
}

export interface Kind {
  name: string;
  type: "actor" | "grain";
  accepts: string[];
  /** Only on request. */
  versions?: VersionOutcomes[];
  durable?: { stateType: string; indexes: FieldIndex[] };
}

export interface MessageType {
  name: string;
  fields: { name: string; type: string; repeated: boolean }[];
  skeleton: unknown;
}

export interface Policy {
  strategy: string;
  role?: string;
  exclude?: string[];
  preferNodeZones?: string[];
  excludeNodeZones?: string[];
  spreadNodeZones?: boolean;
}

export interface PlacementRule extends Policy {
  scope: string;
  node?: string;
  detail?: string;
  version?: number;
}

export interface Partition {
  id: number;
  owner: string;
  backups: string[];
  movingFrom: string[];
}

export interface NodeEvent {
  id: string;
  time: string;
  node: string;
  type: string;
  actor?: string;
  reason?: string;
}

export interface EventList extends List<NodeEvent> {
  last: string;
  missed?: number;
}

export interface DeadLetter {
  id: string;
  time: string;
  node: string;
  to: string;
  type: string;
  reason: string;
  replayable: boolean;
  message?: unknown;
}

/** A node's copy of a key. After a deletion, it has only the first three members. */
export interface ReplicatedKey {
  id: string;
  node: string;
  deletedAt?: string;
  type?: string;
  entries?: number;
  size?: number;
  hash?: string;
  value?: unknown;
}

export interface Schedule {
  ref: string;
  target: string;
  kind: string;
  node: string;
  expression?: string;
  everyMs?: number;
  paused: boolean;
  dueInMs: number;
}

export interface Operation {
  kind: "Operation";
  id: string;
  type: string;
  target: string;
  state: string;
  phase?: string;
  by: string;
  createdAt: string;
  finishedAt?: string;
  cancellable: boolean;
  progress: { total: number; done: number; failed: number; skipped: number; etaSeconds?: number };
  failures: OperationFailure[];
  failuresTruncated: number;
  problem?: ProblemDocument;
  /** The member that ran it, if it comes from the history. */
  node?: string;
  result?: PlannedSchedules &
    WithLosses &
    RollResult & {
      actors?: { name: string; from?: string; to?: string; outcome: string; reason?: string }[];
      grains?: number;
      reason?: string;
      warnings?: string[];
      /** The members of the result that were too large for the history. */
      omitted?: string[];
    };
}

export interface OperationFailure {
  id: string;
  detail: string;
}

export interface RollResult {
  nodes?: { name: string; host: string; roll: string }[];
  tested?: string[];
  untested?: string[];
}

/** Before the first roll, it is empty. */
export interface Roll {
  id?: string;
  state?: string;
  /** Only while it is unfinished. */
  node?: string;
  rejection?: string;
  failure?: { detail?: string; hint?: string };
  result?: RollResult;
}

export interface Outcomes {
  handled: number;
  failures: number;
  restarts: number;
}

export interface VersionOutcomes extends Outcomes {
  version: string;
  failureRatio?: number;
  suspended: number;
  hanging: number;
  lastError?: string;
}

export interface Declaration {
  name: string;
  actorKind: string;
  source: string;
  wanted: number;
  running: number;
  /** The first 10. */
  differences: { actor: string; state: string; reason: string }[];
}

export interface DeclaredActors extends List<Declaration> {
  stopping: number;
  silent: string[];
  agrees: boolean;
}

export interface WaitingMessage {
  position: number;
  type: string;
  ask: boolean;
  from?: string;
  ageSeconds?: number;
  message?: unknown;
}

export interface Mailbox {
  items: WaitingMessage[];
  total: number;
  byType: { type: string; count: number }[];
}

export interface Purge {
  kind: "Purge";
  deadLetters: number;
  asks: number;
  lost: number;
}

export interface Health {
  checks: { name: string; ok: boolean; detail?: string }[];
}

export interface DiscoveryProvider {
  name: string;
  state: string;
  addresses: string[];
  lastError?: string;
}

/** A result omits `losses` if it has none. */
export interface WithLosses {
  losses?: Loss[];
}

export interface Loss {
  what: string;
  certain: boolean;
  count: number;
  summary: string;
  /** The paths of actors, or kinds of grains. */
  items: { name: string; count: number; reason?: string }[];
}

/** A schedule without `to` stays on the drained member. */
export interface PlannedSchedules {
  schedules?: { ref: string; target: string; to?: string; reason?: string }[];
}

export interface PlannedMoves extends PlannedSchedules, WithLosses {
  moves?: { name: string; from: string; to?: string; reason: string }[];
  movesTruncated?: number;
  warnings?: string[];
}

export interface RuleChanges {
  /** A rule that does not exist is an empty text. */
  changes?: { rule: string; before: string; after: string }[];
  /** What a rebalance would do under the changed rules. */
  plan?: PlannedMoves & { summary: string };
}

export interface Plan extends RuleChanges {
  summary: string;
  detail?: PlannedMoves;
}

export interface Reply {
  type: string;
  message: unknown;
  nanos: number;
}
