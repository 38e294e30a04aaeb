import type { Plan } from "../../model/reports/plan.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { yieldToSuccessor } from "./dc-handover.ts";
import { failureKey } from "./fencing-log.ts";
import type { FencingState } from "./fencing-state.ts";

/** Runs the background work of fencing. Called at the end of each step. */
export function settleFencing(node: ThisNode, fencing: FencingState, plan: Plan | undefined): void {
  yieldToSuccessor(node, fencing);
  fencing.liveness.settle(node);
  fencing.calls.settle(node);
  fencing.delegated.settle(node);
  fencing.turns.settle(node);
  fencing.manualTurns.settle(node);
  fencing.order.settle(node, plan);
  fencing.offTimes.settle(node);
  fencing.trust.settle(node);
  fencing.reboots.settle(node, fencing);
  fencing.checks.settle(node, fencing);
  if (plan !== undefined && isDc(node)) forgetFailures(fencing, plan);
}

/** A failure is a problem while the fencing is needed. After that, the checks report a broken device. */
function forgetFailures(fencing: FencingState, plan: Plan): void {
  for (const key of fencing.failures.keys()) {
    const isAsked = [...fencing.asked.values()].some((request) => failureKey(request) === key);
    const isPlanned = plan.actions.some(
      ({ kind, node: target = "", operation }) =>
        kind === "fence" && failureKey({ target, operation }) === key,
    );
    if (!isAsked && !isPlanned) fencing.failures.delete(key);
  }
}
