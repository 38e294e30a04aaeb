import { INFINITY_SCORE } from "../model/definition/score.ts";
import type { PlanAction } from "../model/reports/plan.ts";
import { migrationEnd, UNLIMITED } from "./flight-table.ts";
import { GraphWalk } from "./graph-walk.ts";
import { orderShutdownsLast } from "./leaving-last.ts";
import type {
  FailedAction,
  RunnerInput,
  RunnerOutput,
  TransitionLimits,
} from "./transition-events.ts";

/** Operations that do not invalidate the plan when they complete as leftovers. */
export const CHANGES_NOTHING: ReadonlySet<string> = new Set(["monitor", "notify"]);

/** One plan being carried out. */
export interface Transition {
  readonly id: number;
  readonly term: number;
  readonly walk: GraphWalk;
  limits: TransitionLimits;
  readonly startFailureIsFatal: boolean;
  readonly failed: FailedAction[];
  /** The keys of the operations that have succeeded since this transition began. */
  readonly succeeded: Set<string>;
  /** Actions below this priority are not started; undefined while nothing went wrong. */
  abortPriority: number | undefined;
  abortReason: string | undefined;
  abortedFromOutside: boolean;
  /** Maps the id of each stop on a migration source to the target node. */
  readonly migrationStops: ReadonlyMap<number, string>;
}

export function newTransition(input: Extract<RunnerInput, { kind: "start" }>): Transition {
  return {
    id: input.transitionId,
    term: input.term,
    walk: new GraphWalk(orderShutdownsLast(input.plan.actions)),
    limits: input.limits ?? UNLIMITED,
    startFailureIsFatal: input.startFailureIsFatal ?? true,
    failed: [],
    succeeded: new Set(),
    abortPriority: undefined,
    abortReason: undefined,
    abortedFromOutside: false,
    migrationStops: migrationStops(input.plan.actions),
  };
}

function migrationStops(actions: readonly PlanAction[]): ReadonlyMap<number, string> {
  const targets = new Map<string, string>();
  for (const action of actions) {
    const { operation, resource, node } = action;
    if (operation !== "migrate_from" || node === undefined) continue;
    targets.set(`${resource} ${migrationEnd(action, "source")}`, node);
  }
  const stops = new Map<number, string>();
  for (const { id, operation, resource, node } of actions) {
    const target = targets.get(`${resource} ${node}`);
    if (operation === "stop" && target !== undefined) stops.set(id, target);
  }
  return stops;
}

/**
 * Whether an action runs even after its transition is aborted. As in Pacemaker, pseudo-actions and
 * actions with priority INFINITY do, so that peers are notified (pcmk_graph_consumer.c,
 * `should_fire_synapse`). Unlike in Pacemaker, a live migration also completes, including the stop
 * on the source: a partial migration cannot change its target and would end in a restart.
 */
export function outlivesAbort({ migrationStops }: Transition, action: PlanAction): boolean {
  if (action.kind === "pseudo" || action.operation === "migrate_from") return true;
  return migrationStops.has(action.id) || action.priority >= INFINITY_SCORE;
}

export function mayStart(transition: Transition, action: PlanAction): boolean {
  const { abortPriority } = transition;
  if (abortPriority === undefined || action.priority >= abortPriority) return true;
  return outlivesAbort(transition, action);
}

/** Whether the action waits for an operation from before its plan. If that fails or is inherited, a new plan follows. */
export function awaitsEarlier({ succeeded }: Transition, { awaits }: PlanAction): boolean {
  return awaits?.some((key) => !succeeded.has(key)) === true;
}

/** Builds the output that reports the end of a transition. */
export function finished(transition: Transition): Extract<RunnerOutput, { kind: "finished" }> {
  const { id, walk, failed, abortReason, abortedFromOutside } = transition;
  const isComplete = walk.isDone && failed.length === 0;
  const isAborted = failed.length === 0 && abortedFromOutside;
  return {
    kind: "finished",
    transitionId: id,
    outcome: isComplete ? "complete" : isAborted ? "aborted" : "failed",
    failed,
    skipped: walk.notStarted().map((action) => action.id),
    ...(abortReason === undefined ? {} : { reason: abortReason }),
  };
}
