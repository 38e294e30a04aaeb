import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import type { Score } from "../../model/definition/score.ts";
import type { Action, Node, Resource, ResourceTask } from "./entities.ts";
import type { DigestVerdict, HistoryEntry, OperationConfig } from "./history-entries.ts";
import type { RoleRank } from "./roles.ts";

/** A failcount to be cleared (expired, or made obsolete by a changed definition). */
export interface FailcountClear {
  readonly resource: Resource;
  readonly node: Node;
  readonly reason: string;
}

/** A result that can be compared with the definition only after assignment. */
export interface LateCheck {
  readonly resource: Resource;
  readonly node: Node;
  readonly entry: HistoryEntry;
  /** An earlier result of the same operation. */
  readonly before?: HistoryEntry | undefined;
  /** The result is the last failure, which is cleared if the definition has changed. */
  readonly isLastFailure: boolean;
}

/** An action that the history requires regardless of the assignment. */
export interface Demand {
  readonly task: "stop" | "demote" | "lrm_delete";
  readonly resource: Resource;
  readonly node: Node;
  readonly reason: string;
  /** The action is still created, but is required only if a start follows. */
  optional?: boolean;
}

/** One resource's failcount on one node. */
export interface Failcount {
  readonly count: Score;
  /** Seconds since the epoch; 0 if unknown. */
  readonly lastFailure: number;
}

/** The parameters shared by all instances of a definition whose parent has the parameters `above`. */
export interface SharedParams {
  readonly above: ReadonlyMap<string, string> | undefined;
  readonly params: ReadonlyMap<string, string>;
}

export type NotifiedTask = "start" | "stop" | "promote" | "demote";

/** The pseudo-actions that surround one operation of a clone. */
export interface Notifications {
  readonly task: NotifiedTask;
  pre?: Action;
  preDone?: Action;
  post?: Action;
  postDone?: Action;
}

/** Where a resource is allowed to be probed: location constraint's `resource-discovery`. */
export type Discovery = "always" | "never" | "exclusive";

/** The values in `Assignment.discovery`. The highest value for a node takes precedence. */
export const DISCOVERY: Readonly<Record<Discovery, number>> = { always: 0, never: 1, exclusive: 2 };

/** A location constraint (or one rule of it) with the scores of its nodes. */
export interface LocationUse {
  readonly id: string;
  readonly resource: Resource;
  readonly roleFilter: RoleRank;
  readonly discovery: Discovery;
  readonly scores: readonly { readonly node: Node; readonly score: Score }[];
  /** The source to show for the scores instead of the constraint's id. */
  readonly source?: string | undefined;
  /** The text of the rule; set only while explaining. */
  readonly says?: string | undefined;
  /** Applied last, and only to nodes whose score is not negative. */
  readonly isBonus?: boolean;
}

/** An ordering recorded before all actions exist. A task stands for all of its future actions. */
export interface Ordering {
  readonly first: Action | ResourceTask;
  readonly next: Action | ResourceTask;
  readonly flags: number;
}

/** Functions that `unpack/` provides to the later stages, which do not import its modules. */
export interface UnpackServices {
  operationConfig(resource: Resource, operation: string, intervalMs: number): OperationConfig;
  /** Returns the unexpired failcount on a node, including that of a container's resources. */
  failcount(resource: Resource, node: Node): Failcount;
  /** Like `failcount`, without a container's resources. */
  ownFailcount(resource: Resource, node: Node): Failcount;
  /** Whether anything at all has failed on a node, expired or not. */
  anyFailcount(node: Node): boolean;
  /**
   * Compares a recorded result with the current parameters. An expired failure counts as changed,
   * unless the earlier result `before` shows that the same operation is still running.
   */
  compareDigest(
    resource: Resource,
    node: Node,
    record: OperationRecord,
    before?: OperationRecord,
  ): DigestVerdict;
  /** Returns an operation's current parameters and the digest to record with its result. */
  callOn(
    resource: Resource,
    node: Node,
    operation: string,
    intervalMs: number,
  ): {
    readonly params: ReadonlyMap<string, string>;
    readonly ownParams?: readonly string[];
    readonly digest: string;
  };
  /** Parameters of the resource on that node (rules may make them differ between nodes). */
  paramsOn(resource: Resource, node: Node | undefined): ReadonlyMap<string, string>;
  /** Returns the digests of a fence device's parameters, in the form stored after unfencing. */
  fenceDigests(resource: Resource, node: Node): { readonly all: string; readonly secure: string };
}
