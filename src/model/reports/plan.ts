import type { Failback } from "../definition/failback.ts";
import type { Score } from "../definition/score.ts";

/**
 * The result of the policy engine. It is plain data in a fixed order: the same input gives the same
 * plan, byte for byte.
 */
export interface Plan {
  /** The transition graph, ids ascending from 0, each after everything it waits for is known. */
  readonly actions: readonly PlanAction[];
  /** The current and planned location of each primitive instance. */
  readonly placements: readonly Placement[];
  /** The changes for display, one row per resource instance or fencing. */
  readonly summary: readonly SummaryRow[];
  /** Things the operator should know: ignored options, blocked resources, bad rules. */
  readonly notices: readonly PlanNotice[];
  /** The next time at which a rule or an expiry may change the plan, in seconds since the epoch. */
  readonly recheckAt?: number;
  /** stop-all-resources is in force, possibly by a rule. */
  readonly stopsAll?: true;
  /** startup-fencing is off, possibly by a rule. */
  readonly trustsUnseen?: true;
  /** The nodes that `on-fail: standby` keeps in standby; absent if there are none. */
  readonly failedNodes?: readonly string[];
}

export type Role = "Stopped" | "Started" | "Unpromoted" | "Promoted";

export interface PlanAction {
  readonly id: number;
  /** `resource` runs an agent, `pseudo` only orders other actions, and `cluster` is handled by the daemon. */
  readonly kind: "resource" | "pseudo" | "fence" | "cluster";
  /** Instance id, `web` or `web:0`. */
  readonly resource?: string;
  /**
   * The id in the node's history, if different. Instances of anonymous clones are recorded without
   * a number, because any node's instance may be given any number.
   */
  readonly recordedAs?: string;
  /** start stop monitor promote demote notify reload reload-agent migrate_to migrate_from cancel; on off reboot; clear_failcount do_shutdown lrm_delete. */
  readonly operation: string;
  readonly intervalMs: number;
  readonly node?: string;
  /** Ids of the actions that must have succeeded before. */
  readonly after: readonly number[];
  /** The keys of operations from before this plan that must have succeeded too. */
  readonly awaits?: readonly string[];
  readonly priority: number;
  /** The action's deadline once it runs. */
  readonly timeoutMs: number;
  /** No timeout is configured: the one that the agent suggests counts, if it is longer. */
  readonly isTimeoutDefault?: boolean;
  /** The exit code that counts as success. */
  readonly expectedRc: number;
  /** For notifications: pre-start, post-start … */
  readonly notify?: string;
  /** All that the agent needs: parameters and, as CRM_meta_*, meta attributes. */
  readonly agent?: { readonly class: string; readonly provider?: string; readonly type: string };
  readonly params?: Readonly<Record<string, string>>;
  /** The parameters that apply to this operation only, if any. */
  readonly ownParams?: readonly string[];
  readonly meta?: Readonly<Record<string, string>>;
  /** Digests of the parameters, to be recorded with the result (see OperationRecord). */
  readonly digest?: string;
  readonly restartDigest?: string;
  readonly forceRestart?: string;
  /** The response to a failure: ignore, block, stop, demote, restart, fence or standby. */
  readonly onFail?: string;
  /** Why the action is in the plan, one plain sentence. */
  readonly reason?: string;
}

export interface Placement {
  readonly resource: string;
  /** The clone, group or bundle it belongs to, outermost. */
  readonly collective?: string;
  /** The instance of a cloned group that it is in: `web-group:1`. */
  readonly group?: string;
  readonly current: { readonly role: Role; readonly nodes: readonly string[] };
  readonly next: { readonly role: Role; readonly nodes: readonly string[] };
  readonly managed: boolean;
  readonly blocked: boolean;
  readonly failed: boolean;
  readonly orphan: boolean;
  /** The resource is unmanaged, and still runs with the settings of an earlier definition. */
  readonly outdated?: true;
  /** A pending or due return to a preferred node (`failback: after`). */
  readonly failback?: Failback;
  /** The score of every node with its components, best first. */
  readonly scores: readonly NodeScore[];
  /** With sites: the score that ranks this instance for promotion, if it is a candidate. */
  readonly promotion?: NodeScore;
}

export interface NodeScore {
  readonly node: string;
  readonly score: Score;
  readonly parts: readonly ScorePart[];
}

/** One contribution to a score: the constraint, rule, stickiness, failcount … that gave it. */
export interface ScorePart {
  readonly source: string;
  readonly score: Score;
  readonly detail?: string;
  readonly cause?: ScoreCause;
}

/** Causes for which the CLI suggests a specific command. */
export type ScoreCause =
  /** The resource failed on that node. This lasts until a cleanup, or until the failure expires. */
  { readonly code: "FAILED" } | { readonly code: "TICKET"; readonly ticket: string };

/** The origin of a score, with an optional cause. */
export type ScoreSource = string | Pick<ScorePart, "source" | "cause">;

export interface SummaryRow {
  /** start stop move migrate restart recover reload promote demote re-promote fence keep. */
  readonly action: string;
  readonly resource?: string;
  readonly node?: string;
  readonly from?: string;
  readonly to?: string;
  readonly fromRole?: Role;
  readonly toRole?: Role;
  readonly method?: string;
  readonly reason?: string;
  readonly blocked?: boolean;
}

export interface PlanNotice {
  readonly level: "error" | "warn" | "info";
  readonly code: string;
  readonly message: string;
  readonly resource?: string;
  readonly node?: string;
  /** Present for a blocked resource. */
  readonly blocked?: BlockedReason;
}

/** The reason why a resource is blocked until an operator acts. */
export type BlockedReason =
  | { readonly code: "FAILED"; readonly nodes: readonly string[] }
  | { readonly code: "ACTIVE_TWICE"; readonly nodes: readonly string[] }
  /** The ticket is lost, and its loss-policy is freeze. */
  | { readonly code: "TICKET_FROZEN"; readonly ticket: string }
  /** The node left and did not stop it: it counts as running there until that node is back or off. */
  | { readonly code: "LEFT_ACTIVE"; readonly node: string }
  /** After an edit, that resource has to stop first, but it is blocked or unmanaged. */
  | { readonly code: "AWAITS_STOP"; readonly resource: string; readonly node: string }
  /** The stop of a configuration that has never run has failed. */
  | {
      readonly code: "NEVER_RAN";
      readonly nodes: readonly string[];
      readonly cause: string;
      readonly blocks: readonly { readonly id: string; readonly node: string }[];
      /** The removed resource whose stop failed, if this one may be the same. */
      readonly formerName?: string;
    }
  | { readonly code: "WAITS_FOR_OPERATOR" };
