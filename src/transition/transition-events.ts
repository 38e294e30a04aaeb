import type { Tick } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { OperationRequest, OperationResult } from "../model/agents/operation.ts";
import type { Plan, PlanAction } from "../model/reports/plan.ts";

/** Concurrency limits. Zero means unlimited. */
export interface TransitionLimits {
  /** Actions in flight in the whole cluster (Pacemaker's batch-limit). */
  readonly batchLimit: number;
  /** Actions in flight per node (Pacemaker's node-action-limit). */
  readonly nodeLimit: number;
  /** Live migrations in flight per node, counted at both ends (Pacemaker's migration-limit). */
  readonly migrationLimit: number;
  /** Overrides `nodeLimit` for individual nodes, to throttle those under load. */
  readonly nodeLimits?: ReadonlyMap<string, number>;
}

export type RunnerInput =
  | Tick
  | {
      /** Starts a transition. Actions still in flight from an earlier one become leftovers. */
      readonly kind: "start";
      readonly plan: Plan;
      /** Unique within the term. */
      readonly transitionId: number;
      readonly term: number;
      readonly limits?: TransitionLimits;
      /** The cluster option of that name; true by default. */
      readonly startFailureIsFatal?: boolean;
    }
  /** An LRM's answer to an operation. */
  | { readonly kind: "result"; readonly result: OperationResult }
  /** A node's answer to `cancel-recurring` and `forget`. */
  | {
      readonly kind: "done";
      readonly key: string;
      readonly node: string;
      readonly ok: boolean;
      readonly detail?: string;
    }
  | {
      readonly kind: "fence-result";
      readonly key: string;
      readonly ok: boolean;
      readonly detail?: string;
    }
  | { readonly kind: "node-lost"; readonly node: string }
  | {
      /** Something changed: start nothing of a priority below this one, then finish. */
      readonly kind: "abort";
      readonly reason: string;
      /** Default: infinity, so that nothing more is started. */
      readonly priority?: number;
    }
  /** The concurrency limits have changed. */
  | { readonly kind: "limits"; readonly limits: TransitionLimits }
  /** This node is no longer the DC: discards all state without output. */
  | { readonly kind: "reset" };

export type RunnerOutput =
  | {
      readonly kind: "dispatch";
      readonly node: string;
      readonly actionId: number;
      readonly command: NodeCommand;
    }
  | {
      readonly kind: "fence";
      readonly key: string;
      readonly actionId: number;
      readonly target: string;
      readonly operation: "off" | "on" | "reboot";
      readonly reason: string;
      readonly timeoutMs: Millis;
      /** priority-fencing-delay, where the plan says that it applies. */
      readonly delayMs?: Millis;
    }
  | {
      /** A node's LRM was silent past the action's timeout and the margin. */
      readonly kind: "unanswered";
      readonly key: string;
      readonly node: string;
      readonly action: PlanAction;
    }
  | {
      /** Nothing more will be started. Once per transition. */
      readonly kind: "aborted";
      readonly transitionId: number;
      readonly reason: string;
      /** Descriptions of the actions still in flight. */
      readonly waitingFor: readonly string[];
    }
  | {
      readonly kind: "finished";
      readonly transitionId: number;
      readonly outcome: TransitionOutcome;
      readonly failed: readonly FailedAction[];
      /** Actions that were never started. */
      readonly skipped: readonly number[];
      readonly reason?: string;
    }
  | Note;

/** complete: all done; failed: an action failed; aborted: stopped from outside. */
export type TransitionOutcome = "complete" | "failed" | "aborted";

/** A command from the DC to a node. Each carries the term, and a node refuses an outdated one. */
export type NodeCommand =
  | { readonly kind: "execute"; readonly request: OperationRequest }
  | {
      readonly kind: "cancel-recurring";
      readonly key: string;
      readonly term: number;
      readonly resource: string;
      readonly operation: string;
      readonly intervalMs: Millis;
    }
  | {
      readonly kind: "clear-failcount";
      readonly key: string;
      readonly term: number;
      readonly resource: string;
      /** Clears only the failures of this operation, if set. */
      readonly operation?: string;
      readonly intervalMs?: Millis;
    }
  /** Drop the history of a resource that is no longer defined. */
  | {
      readonly kind: "forget";
      readonly key: string;
      readonly term: number;
      readonly resource: string;
    }
  /** All resources are gone: the node may leave. */
  | { readonly kind: "shutdown"; readonly key: string; readonly term: number };

export interface FailedAction {
  readonly actionId: number;
  readonly key: string;
  readonly node?: string;
  readonly resource?: string;
  readonly operation: string;
  readonly intervalMs: Millis;
  /** Absent where no exit code came back (fencing, lost node, no answer). */
  readonly rc?: number;
  readonly status?: number;
  readonly detail: string;
}

/** A dispatched action that has no result yet. */
export interface InFlightAction {
  readonly key: string;
  readonly action: PlanAction;
  readonly since: Instant;
  readonly deadline: Instant;
  /** Left over from a superseded transition. */
  readonly carried: boolean;
  /** For the stop on the source of a live migration: the target node. */
  readonly migrationTarget?: string | undefined;
}
