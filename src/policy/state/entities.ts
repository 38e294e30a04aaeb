import type { Score } from "../../model/definition/score.ts";
import { type Notification, slotOf } from "./action-flags.ts";
import type { NodeHistory } from "./history-entries.ts";
import { NodeSet } from "./node-set.ts";
import { CloneConfig, ResourceConfig, type TicketUse } from "./resource-config.ts";
import { ROLE, type RoleRank } from "./roles.ts";
import type { ScoreTable } from "./score-table.ts";

/**
 * Nodes, resources and actions as the engine sees them. They refer to each other: a remote node has
 * a connection resource, a resource has nodes and actions, and an action has a resource and a node.
 */

/** A cluster node, or a remote or guest node. */
export class Node {
  /** Position in `WorkingSet.nodes`; the index into every score table. */
  readonly index: number;
  readonly id: string;
  readonly name: string;
  kind: "member" | "remote" | "guest" | "ping" = "member";
  online = false;
  standby = false;
  isWitness = false;
  site: string | undefined;
  /** Standby because an operation with on-fail=standby failed there. */
  standbyOnFail = false;
  unclean = false;
  /** The node does not appear in the status. */
  unseen = true;
  pending = false;
  shutdown = false;
  expectedUp = false;
  isDc = false;
  maintenance = false;
  /** False if `resource-discovery-enabled=false`, only for remote and guest nodes. */
  discoveryEnabled = true;
  remoteRequiresReset = false;
  remoteWasFenced = false;
  unpacked = false;
  /** The first reason given for fencing the node. */
  fenceReason: string | undefined;
  /** The node was lost unexpectedly, so `priority-fencing-delay` applies. */
  fencePriorityDelay = false;
  /** The sum of the priorities of its active resources, for `priority-fencing-delay`. */
  priority = 0;
  healthScore: Score = 0;
  attributes = new Map<string, string>();
  utilization = new Map<string, number>();
  /** The capacity that is still free during assignment. */
  remaining = new Map<string, number>();
  /** Epoch seconds of the shutdown request, if any. */
  shutdownRequestedAt = 0;
  /** Number of assigned primitive instances (Pacemaker's tie-breaker). */
  load = 0;
  /** The connection resource of a remote or guest node. */
  connection: Resource | undefined;

  constructor(index: number, id: string, name: string) {
    this.index = index;
    this.id = id;
    this.name = name;
  }
}

export type Variant = "primitive" | "group" | "clone" | "bundle";

/** A resource or one instance of it. Each stage of the pipeline fills in one of its parts. */
export class Resource {
  /** Instance id: `web`, `web:0`. Unique in the working set. */
  id: string;
  /** Id in the definition (without instance number). */
  readonly baseId: string;
  readonly variant: Variant;
  /** Instance number within its clone. */
  instance: number | undefined;
  parent: Resource | undefined;
  /** Members of a group, instances of a clone, implicit and contained resources of a bundle. */
  readonly children: Resource[] = [];
  /** The guest's virtual machine or bundle's container that it runs inside. */
  container: Resource | undefined;
  /** The resources that run inside this container. */
  readonly fillers: Resource[] = [];
  /** The node that this connection resource provides. */
  remoteNode: Node | undefined;
  /** Bundles: see bundle.ts. */
  bundle: BundleState | undefined;
  /** For a bundle's container: its replica, whose contained instance supplies the role. */
  replica: BundleReplica | undefined;

  /** False if the configuration or the resource's state forbids acting on it. */
  managed = true;
  /** The resource, its node or the cluster is in maintenance, which also pauses monitors. */
  maintenance = false;
  /** Unmanaged until an operator intervenes. */
  blocked = false;
  /** The departed node that left it active. It is blocked until that node returns or is off. */
  leftOn: Node | undefined;
  /** It is blocked because that instance has to stop first, and cannot. */
  awaitsStop: { readonly resource: string; readonly node: string } | undefined;
  /** It is blocked only because of `leftOn`, so the fencing of that node would let it recover. */
  isManagedOnceOff = false;

  readonly config = new ResourceConfig();
  readonly cloneConfig = new CloneConfig();
  readonly found = new FoundState();
  readonly constraints = new ResourceConstraints();
  readonly assignment = new Assignment();
  readonly actions = new ResourceActions();

  constructor(id: string, baseId: string, variant: Variant) {
    this.id = id;
    this.baseId = baseId;
    this.variant = variant;
  }

  task(task: string, intervalMs = 0): ResourceTask {
    return { resource: this, task, intervalMs, slot: slotOf(task, intervalMs) };
  }
}

/** A resource's state according to the status: its nodes, role and failures. */
export class FoundState {
  role: RoleRank = ROLE.unknown;
  readonly runningOn: Node[] = [];
  /** The nodes on which a probe or another operation has established its state. */
  readonly knownOn = new NodeSet();
  /** The resource appears in the history but not in the definition. */
  orphan = false;
  /** An orphan that was inside a guest or bundle. */
  orphanOfContainer = false;
  failed = false;
  /** The last failure was ignored because of `on-fail: ignore`. */
  failureIgnored = false;
  /** To recover, it must be stopped (as opposed to demoted). */
  stopIfFailed = false;
  startPending = false;
  /** It was started with an agent or parameters that differ from the definition. */
  isOutdated = false;
  /** The operation under way: start, stop, promote, demote, migrate_to, migrate_from, monitor … */
  pendingTask: string | undefined;
  pendingNode: Node | undefined;
  partialMigrationSource: Node | undefined;
  partialMigrationTarget: Node | undefined;
  /** The sources of migrations that still need a stop. */
  readonly danglingMigrations: Node[] = [];
  /** The node of its `shutdown-lock`, and the time of the lock in epoch seconds. */
  lockNode: Node | undefined;
  lockTime = 0;
  /** The id that histories use for it (`web` of an anonymous `web:0`), once one is known. */
  historyId: string | undefined;
  /** The operation histories, by node index. */
  readonly histories: (NodeHistory | undefined)[] = [];
}

export class ResourceConstraints {
  /** Colocations in which it is the dependent. */
  readonly colocatedWith: Colocation[] = [];
  /** Colocations in which it is the primary. */
  readonly colocatedTo: Colocation[] = [];
  /** Sorted caches of its own and inherited colocations (see colocation-lists.ts). */
  thisWith: readonly Colocation[] | undefined;
  withThis: readonly Colocation[] | undefined;
  readonly tickets: TicketUse[] = [];
}

/** The node and role chosen for a resource, and the scores behind the choice. */
export class Assignment {
  /** The node chosen; undefined if there is none, or it is still `provisional`. */
  node: Node | undefined;
  nextRole: RoleRank = ROLE.unknown;
  /** No node has been chosen yet. */
  provisional = true;
  /** Its node is being chosen: guards against endless recursion through colocations. */
  assigning = false;
  /** As `assigning`, while scores are merged along colocations. */
  mergingScores = false;
  /** Score per node; nodes that are not in it may not run it. */
  allowed!: ScoreTable;
  /** `resource-discovery` per node, as numbers of DISCOVERY. */
  discovery: Uint8Array | undefined;
  /** It is probed, and may run, only where a constraint allows it. */
  exclusiveDiscovery = false;
  /** Clones: how many instances each node has been given. */
  counts: Int32Array | undefined;
  /**
   * The configured assignment priority. While a promotable clone chooses roles, this holds each
   * instance's promotion score.
   */
  priority = 0;
  /** Promotable clones sort their instances by it. */
  sortIndex = 0;
  /** Promotable clones: the instances have their promotion scores in `allowed`. */
  promotionAdded = false;
  /** Promotable clones: the instances are sorted by `sortIndex`. */
  promotionSorted = false;
}

export class ResourceActions {
  /** In order of creation. action-index.ts maintains the indexes `slots` and `tasks`. */
  readonly all: Action[] = [];
  readonly slots = new Map<string, Action[]>();
  readonly tasks = new Map<string, Action[]>();
  /** The start task, cached for the orderings of all probes. */
  startTask: ResourceTask | undefined;
  /** Set while the actions of a restart are being created. */
  restarting = false;
  /** Changed parameters are applied without a restart. */
  reload = false;
  /** `multiple-active: stop_unexpected` applies: the copy on the assigned node keeps running. */
  stopUnexpected = false;
}

export interface Colocation {
  readonly id: string;
  readonly dependent: Resource;
  readonly primary: Resource;
  /** Defaults to `#uname`. */
  readonly nodeAttribute: string;
  readonly dependentRole: RoleRank;
  readonly primaryRole: RoleRank;
  readonly score: Score;
  readonly influence: boolean;
  /** The colocation is configured, not implied by a group or container. */
  readonly explicit: boolean;
  /** For a deterministic order among equals. */
  readonly sequence: number;
}

/** One replica of a bundle and the implicit resources that make it up. */
export interface BundleReplica {
  readonly offset: number;
  readonly container: Resource;
  readonly ip: Resource | undefined;
  readonly remote: Resource | undefined;
  /** The instance of the contained resource. */
  readonly child: Resource | undefined;
  /** The guest node that the container provides. */
  readonly node: Node | undefined;
}

export interface BundleState {
  readonly replicas: BundleReplica[];
  /** The implicit clone of the contained resource. */
  readonly childClone: Resource | undefined;
  readonly replicasPerHost: number;
}

/**
 * A task of a resource, independent of any node. Orderings can refer to it before its actions
 * exist.
 */
export interface ResourceTask {
  readonly resource: Resource;
  /** An operation such as `start`, or a pseudo-action such as `running`. */
  readonly task: string;
  /** 0 if the task does not recur. */
  readonly intervalMs: number;
  /** Distinguishes the tasks of a resource: `start_0`, `monitor_10000`, `pre_notify_stop_0`. */
  readonly slot: string;
}

/** A task that belongs to no resource. Its slot is the whole key of the action. */
export type ClusterTask = Omit<ResourceTask, "resource"> & { readonly resource: undefined };

/**
 * One ordering between two actions. Links form linked lists: thousands of probes have one or two
 * links each, and two arrays per action would take more memory than the rest of the probe.
 */
export interface Link {
  readonly first: Action;
  readonly next: Action;
  flags: number;
  /** The following link in the list of links to the same `next`. */
  newerBefore: Link | undefined;
  /** The following link in the list of links from the same `first`. */
  newerAfter: Link | undefined;
}

/** An action of the plan being computed. */
export class Action {
  readonly id: number;
  readonly resource: Resource | undefined;
  node: Node | undefined;
  task: string;
  /** The key without the resource: `start_0`, `monitor_10000`, `pre_notify_stop_0`. */
  readonly slot: string;
  readonly intervalMs: number;
  flags: number;
  reason: string | undefined;
  priority = 0;
  /** The oldest link from a predecessor; the list continues with `newerBefore`. */
  firstBefore: Link | undefined;
  #lastBefore: Link | undefined;
  /** The oldest link to a successor; the list continues with `newerAfter`. */
  firstAfter: Link | undefined;
  #lastAfter: Link | undefined;
  requiredBefore = 0;
  runnableBefore = 0;
  /** Exit code that will count as success; undefined means 0. */
  expectedRc: number | undefined;
  /** Part of a migration: waits for fencing as the start would. */
  requiresFencing = false;
  /** For cancel: the operation to be cancelled. */
  cancelTask: string | undefined;
  /** For delete: the id of the history, if that belongs to another instance. */
  recordedId: string | undefined;
  /** Extra CRM_meta_* values. */
  meta: Record<string, string> | undefined;
  /** reboot, off or on, for fencing. */
  fenceOperation: string | undefined;
  /** Set for notifications and their pseudo-actions. */
  notification: Notification | undefined;
  /** For a "one or more" pseudo-action: the id of its constraint or resource set. */
  constraintId: string | undefined;
  /** The action is queued in the `OrderingUpdater`. */
  queued = false;
  /** Position among the graph's actions sorted by name; negative if not in the graph. */
  rank = -1;
  /** Last traversal that visited it. */
  visit = 0;

  constructor(
    id: number,
    { resource, task, intervalMs, slot }: ResourceTask | ClusterTask,
    node: Node | undefined,
    flags: number,
  ) {
    this.id = id;
    this.resource = resource;
    this.node = node;
    this.task = task;
    this.slot = slot;
    this.intervalMs = intervalMs;
    this.flags = flags;
  }

  get lastAfter(): Link | undefined {
    return this.#lastAfter;
  }

  /** Orders this action before another. */
  orderBefore(next: Action, flags: number): void {
    const link: Link = {
      first: this,
      next,
      flags,
      newerBefore: undefined,
      newerAfter: undefined,
    };
    if (this.#lastAfter) this.#lastAfter.newerAfter = link;
    else this.firstAfter = link;
    this.#lastAfter = link;
    if (next.#lastBefore) next.#lastBefore.newerBefore = link;
    else next.firstBefore = link;
    next.#lastBefore = link;
  }

  is(flag: number): boolean {
    return (this.flags & flag) === flag;
  }

  set(flag: number): void {
    this.flags |= flag;
  }

  clear(flag: number): void {
    this.flags &= ~flag;
  }

  /** `web_start_0`; for cluster actions the slot is the whole key. */
  get key(): string {
    return this.resource ? `${this.resource.id}_${this.slot}` : this.slot;
  }

  /** Sets the reason unless the action already has one. */
  because(reason: string): void {
    this.reason ??= reason;
  }
}
