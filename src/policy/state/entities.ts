import type { Score } from "../../model/score.ts";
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
  /** Standby because an operation with on-fail=standby failed there. */
  standbyOnFail = false;
  unclean = false;
  /** Never heard of: not in the status. */
  unseen = true;
  pending = false;
  shutdown = false;
  expectedUp = false;
  isDc = false;
  maintenance = false;
  /** False: `resource-discovery-enabled=false`, only for remote and guest nodes. */
  discoveryEnabled = true;
  remoteRequiresReset = false;
  remoteWasFenced = false;
  unpacked = false;
  /** Why it is to be fenced, first reason given. */
  fenceReason: string | undefined;
  /** It is lost without a word: `priority-fencing-delay` applies to its fencing. */
  fencePriorityDelay = false;
  /** Sum of priorities of what runs there, for priority-fencing-delay. */
  priority = 0;
  healthScore: Score = 0;
  attributes = new Map<string, string>();
  utilization = new Map<string, number>();
  /** What is left of utilization during assignment. */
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

/**
 * A resource, or one instance of it: its place in the tree, whether anything may be done with it, and in
 * parts of their own all that the stages of the pipeline read of it and decide about it.
 */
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
  /** What runs inside this container. */
  readonly fillers: Resource[] = [];
  /** The node that this connection resource provides. */
  remoteNode: Node | undefined;
  /** Bundles: see bundle.ts. */
  bundle: BundleState | undefined;
  /** A bundle replica's container: what runs in it takes its roles. */
  replica: BundleReplica | undefined;

  /** False: nothing is done with it, be it for its configuration or for what was found. */
  managed = true;
  /** Unmanaged for maintenance, its own, the cluster's or its node's: its monitors pause too. */
  maintenance = false;
  /** Unmanaged until an operator helps. */
  blocked = false;
  /** The node that went and left it active: nothing can be done with it until that node is back or off. */
  leftOn: Node | undefined;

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

/** What the status says of it: where it is active, in which role, and what has failed. */
export class FoundState {
  role: RoleRank = ROLE.unknown;
  readonly runningOn: Node[] = [];
  /** Nodes where a probe or other operation told its state. */
  readonly knownOn = new NodeSet();
  /** Only histories know of it: the definition does not. */
  orphan = false;
  /** An orphan that was inside a guest or bundle. */
  orphanOfContainer = false;
  failed = false;
  /** Its last failure is one that `on-fail: ignore` leaves alone. */
  failureIgnored = false;
  /** To recover, it must be stopped (as opposed to demoted). */
  stopIfFailed = false;
  startPending = false;
  /** It was started by another agent or with other parameters than are defined. */
  isOutdated = false;
  /** The operation under way: start, stop, promote, demote, migrate_to, migrate_from, monitor … */
  pendingTask: string | undefined;
  pendingNode: Node | undefined;
  partialMigrationSource: Node | undefined;
  partialMigrationTarget: Node | undefined;
  /** Targets of migrations that neither succeeded nor were cleaned up. */
  readonly danglingMigrations: Node[] = [];
  /** The node that is shutting down and keeps it (`shutdown-lock`), and since when, in epoch seconds. */
  lockNode: Node | undefined;
  lockTime = 0;
  /** The id that histories use for it (`web` of an anonymous `web:0`), once one is known. */
  historyId: string | undefined;
  /** What is recorded of it, by the index of the node. */
  readonly histories: (NodeHistory | undefined)[] = [];
}

/** The constraints that it takes part in. */
export class ResourceConstraints {
  /** Colocations in which it is the dependent. */
  readonly colocatedWith: Colocation[] = [];
  /** Colocations in which it is the primary. */
  readonly colocatedTo: Colocation[] = [];
  /** Colocations that count for it, its own and its ancestors', sorted; made on demand. */
  thisWith: readonly Colocation[] | undefined;
  withThis: readonly Colocation[] | undefined;
  readonly tickets: TicketUse[] = [];
}

/** Which node and role it gets, and what that choice is made of. */
export class Assignment {
  /** The node chosen; undefined: none, or not yet (`provisional`). */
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
   * Decides who is assigned first, as configured. While a promotable clone chooses whom to promote, its
   * instances have their promotion scores here.
   */
  priority = 0;
  /** Promotable clones sort their instances by it. */
  sortIndex = 0;
  /** Promotable clones: the instances have their promotion scores in `allowed`. */
  promotionAdded = false;
  /** Promotable clones: the instances are sorted by `sortIndex`. */
  promotionSorted = false;
}

/** Its actions in the plan. */
export class ResourceActions {
  /** In the order of creation; `slots` and `tasks` are indices into it, filled by actions.ts. */
  readonly all: Action[] = [];
  readonly slots = new Map<string, Action[]>();
  readonly tasks = new Map<string, Action[]>();
  /** Its start as an end of orderings, made once for all its probes. */
  startTask: ResourceTask | undefined;
  /** It goes down and up again; set while its actions are created. */
  restarting = false;
  /** Changed parameters reach it without a restart. */
  reload = false;
  /** `multiple-active: stop_unexpected` applies: it stays up where it belongs. */
  stopUnexpected = false;
}

export interface Colocation {
  readonly id: string;
  readonly dependent: Resource;
  readonly primary: Resource;
  /** `#uname` unless said otherwise. */
  readonly nodeAttribute: string;
  readonly dependentRole: RoleRank;
  readonly primaryRole: RoleRank;
  readonly score: Score;
  readonly influence: boolean;
  /** From the definition, not from a group's or container's inside. */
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
 * Something that a resource does, wherever that is: an ordering may bind it before any action for it
 * exists. Made by `Resource.task`.
 */
export interface ResourceTask {
  readonly resource: Resource;
  /** `start`; groups, clones and bundles also have marks: `running` once all have started. */
  readonly task: string;
  /** 0: done once. */
  readonly intervalMs: number;
  /** Distinguishes the tasks of a resource: `start_0`, `monitor_10000`, `pre_notify_stop_0`. */
  readonly slot: string;
}

/** What the cluster itself does; its slot is the whole key of the action. */
export type ClusterTask = Omit<ResourceTask, "resource"> & { readonly resource: undefined };

/**
 * One ordering between two actions. Links are chained: thousands of probes have one or two each, and
 * a list for each end of them takes more memory than everything else that is known of a probe.
 */
export interface Link {
  readonly first: Action;
  readonly next: Action;
  flags: number;
  /** The next younger of the links before the same `next`. */
  youngerBefore: Link | undefined;
  /** The next younger of the links after the same `first`. */
  youngerAfter: Link | undefined;
}

/** One action of the plan in the making. */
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
  /** What it is ordered after, in the order of creation (on by `youngerBefore`). */
  firstBefore: Link | undefined;
  #lastBefore: Link | undefined;
  /** What is ordered after it, in the order of creation (on by `youngerAfter`). */
  firstAfter: Link | undefined;
  #lastAfter: Link | undefined;
  requiredBefore = 0;
  runnableBefore = 0;
  /** Exit code that will count as success; undefined: 0. */
  expectedRc: number | undefined;
  /** Part of a migration: waits for fencing as the start would. */
  requiresFencing = false;
  /** For cancel: the operation to be cancelled. */
  cancelTask: string | undefined;
  /** Extra CRM_meta_* values. */
  meta: Record<string, string> | undefined;
  /** reboot, off or on, for fencing. */
  fenceOperation: string | undefined;
  /** For notifications, and the marks around them. */
  notification: Notification | undefined;
  /** For the mark that enough of several can run: the constraint, or its set, that asks for it. */
  askedBy: string | undefined;
  /** Waits for an update of its orderings. */
  queued = false;
  /** Its place in the order by name of all actions of the graph; negative: not in the graph. */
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
      youngerBefore: undefined,
      youngerAfter: undefined,
    };
    if (this.#lastAfter) this.#lastAfter.youngerAfter = link;
    else this.firstAfter = link;
    this.#lastAfter = link;
    if (next.#lastBefore) next.#lastBefore.youngerBefore = link;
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

  /** Gives a reason unless there is one already. */
  because(reason: string): void {
    this.reason ??= reason;
  }
}
