import { type Note, note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { foundRunning } from "../../transition/outcome.ts";
import type { RunnerOutput } from "../../transition/transition-events.ts";
import type { PlanProblem } from "./plan-run.ts";

/** The log message for failed planning. */
export function planFailure(problem: PlanProblem): string {
  const { times, message: detail } = problem;
  return warning("PLAN_FAILED", { times, detail }).message;
}

/**
 * The nodes on which a plan promotes each promotable clone. This breaks ties while the plan runs: a replica that
 * has just started must not take the promotion from a long-running instance with the same score.
 */
export function promotedBy(plan: Plan | undefined): ReadonlyMap<string, readonly string[]> {
  const nodes = new Map<string, string[]>();
  for (const { resource, collective = resource, next } of plan?.placements ?? []) {
    if (next.role !== "Promoted") continue;
    nodes.set(collective, [...(nodes.get(collective) ?? []), ...next.nodes]);
  }
  return nodes;
}

/** The log entry for an overdue result. */
export function silentNote({ node, action, key }: Extract<RunnerOutput, { kind: "unanswered" }>) {
  const what = `${action.operation} of ${action.resource ?? "?"}`;
  const message = `${node} did not report the result of ${what} in time`;
  return note("error", "lrm-silent", message, { node, key });
}

/** Lowers the log level of a failure on this node, which is already in its log. */
export function unlessOwn(told: Note, self: string): Note {
  const { event, fields } = told;
  return event === "action-failed" && fields?.["node"] === self
    ? { ...told, level: "debug" }
    : told;
}

/** The debug entry for a finished transition. A probe that finds an active resource is not a failure. */
export function finishedNote(output: Extract<RunnerOutput, { kind: "finished" }>): Note {
  const { transitionId: transition, outcome, failed } = output;
  const failures = failed.filter((action) => !foundRunning(action, action.rc));
  const isFinding = outcome === "failed" && failed.length > 0 && failures.length === 0;
  const words = isFinding ? "planning again, because probes found active resources" : outcome;
  return note("debug", "transition-finished", `transition ${transition}: ${words}`, {
    transition,
    failed: failures.map(
      (action) => `${action.operation} ${action.resource ?? action.node ?? ""}: ${action.detail}`,
    ),
  });
}
