import { type Note, note } from "../../core/note.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { warning } from "../../model/text/warning-words.ts";
import { foundRunning } from "../../transition/outcome.ts";
import type { RunnerOutput } from "../../transition/transition-events.ts";
import type { PlanProblem } from "./plan-run.ts";

/** For the log: no plan can be made, and what that means. */
export function planFailure(problem: PlanProblem): string {
  const { times, message: detail } = problem;
  return warning("PLAN_FAILED", "error", { times, detail }).message;
}

/**
 * Promotable clone to the nodes on which a plan promotes it. While the plan is carried out its word
 * counts among instances that deserve promotion equally: a replica that has just started and says
 * the same score as the one that served all along must not take the promotion from it.
 */
export function promotedBy(plan: Plan | undefined): ReadonlyMap<string, readonly string[]> {
  const nodes = new Map<string, string[]>();
  for (const { resource, collective = resource, next } of plan?.placements ?? []) {
    if (next.role !== "Promoted") continue;
    nodes.set(collective, [...(nodes.get(collective) ?? []), ...next.nodes]);
  }
  return nodes;
}

/** A node owes an answer. */
export function silentNote({ node, action, key }: Extract<RunnerOutput, { kind: "unanswered" }>) {
  const what = `${action.operation} of ${action.resource ?? "?"}`;
  const message = `${node} did not answer for ${what} in time`;
  return note("error", "lrm-silent", message, { node, key });
}

/** A run that failed on this node is in its log already. */
export function unlessOwn(told: Note, self: string): Note {
  const { event, fields } = told;
  return event === "action-failed" && fields?.["node"] === self
    ? { ...told, level: "debug" }
    : told;
}

/** What came of a transition, for us. That a probe finds something running is no failure. */
export function finishedNote(output: Extract<RunnerOutput, { kind: "finished" }>): Note {
  const { transitionId: transition, outcome, failed } = output;
  const failures = failed.filter((action) => !foundRunning(action, action.rc));
  const isFinding = outcome === "failed" && failed.length > 0 && failures.length === 0;
  const words = isFinding ? "a new plan is made for what was found running" : outcome;
  return note("debug", "transition-finished", `transition ${transition}: ${words}`, {
    transition,
    failed: failures.map(
      (action) => `${action.operation} ${action.resource ?? action.node ?? ""}: ${action.detail}`,
    ),
  });
}
