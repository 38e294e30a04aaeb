import type { OperationRecord } from "../../model/cluster-status.ts";
import type { Score } from "../../model/score.ts";
import type { Action, Node, Resource, ResourceTask } from "./entities.ts";
import type { DigestVerdict, HistoryEntry, OperationConfig } from "./history-entries.ts";
import type { RoleRank } from "./roles.ts";

/** A failcount to be cleared (expired, or made obsolete by a changed definition). */
export interface FailcountClear {
  readonly resource: Resource;
  readonly node: Node;
  readonly reason: string;
}

/** A result to be compared with the definition only once it is known where everything will be. */
export interface LateCheck {
  readonly resource: Resource;
  readonly node: Node;
  readonly entry: HistoryEntry;
  /** An earlier result of the same operation. */
  readonly before?: HistoryEntry | undefined;
  /** It is the last failure: forgotten if the definition has changed, else kept. */
  readonly isLastFailure: boolean;
}

/** An action that the history makes mandatory, whatever the assignment says. */
export interface Demand {
  readonly task: "stop" | "demote" | "lrm_delete";
  readonly resource: Resource;
  readonly node: Node;
  readonly reason: string;
  /** Not needed after all; the action exists, and becomes necessary if a start follows. */
  optional?: boolean;
}

/** One resource's failcount on one node. */
export interface Failcount {
  readonly count: Score;
  /** Seconds since the epoch; 0: unknown. */
  readonly lastFailure: number;
}

/** The parameters of all resources made from one definition, given those of what is around them. */
export interface SharedParams {
  readonly above: ReadonlyMap<string, string> | undefined;
  readonly params: ReadonlyMap<string, string>;
}

export type NotifiedTask = "start" | "stop" | "promote" | "demote";

/** The marks around one operation of a clone. */
export interface Notifications {
  readonly task: NotifiedTask;
  pre?: Action;
  preDone?: Action;
  post?: Action;
  postDone?: Action;
}

/** Where a resource is allowed to be probed: location constraint's `resource-discovery`. */
export type Discovery = "always" | "never" | "exclusive";

/** As kept per node in `Assignment.discovery`: exclusive > never > always. */
export const DISCOVERY: Readonly<Record<Discovery, number>> = { always: 0, never: 1, exclusive: 2 };

/** A location constraint (or one rule of it) with the scores of its nodes. */
export interface LocationUse {
  readonly id: string;
  readonly resource: Resource;
  readonly roleFilter: RoleRank;
  readonly discovery: Discovery;
  readonly scores: readonly { readonly node: Node; readonly score: Score }[];
  /** Where its scores come from, if not told by its id. */
  readonly source?: string | undefined;
  /** What its rule says, as one writes it; only while explaining. */
  readonly says?: string | undefined;
  /** Added last, and only for nodes that nothing speaks against. */
  readonly isBonus?: boolean;
}

/** An ordering before all actions are known: a task stands for all actions there will be for it. */
export interface Ordering {
  readonly first: Action | ResourceTask;
  readonly next: Action | ResourceTask;
  readonly flags: number;
}

/** Functions that `unpack/**` hands to the later stages, so that neither imports the other's insides. */
export interface UnpackServices {
  operationConfig(resource: Resource, operation: string, intervalMs: number): OperationConfig;
  /** Failcount of a resource on a node, of what is in the container included; none expired. */
  failcount(resource: Resource, node: Node): Failcount;
  /** As `failcount`, of just this resource. */
  ownFailcount(resource: Resource, node: Node): Failcount;
  /** Whether anything at all has failed on a node, expired or not. */
  anyFailcount(node: Node): boolean;
  /**
   * Compares a recorded result with the parameters it would run with today. An expired failure
   * counts as changed, unless a result `before` it is of the same operation, which continues.
   */
  compareDigest(
    resource: Resource,
    node: Node,
    record: OperationRecord,
    before?: OperationRecord,
  ): DigestVerdict;
  /**
   * What an operation would get today and the digest to record with its result: the counterpart of
   * `compareDigest`.
   */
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
  /** Digests of a fence device's parameters as a node remembers them of its last unfencing. */
  fenceDigests(resource: Resource, node: Node): { readonly all: string; readonly secure: string };
}
