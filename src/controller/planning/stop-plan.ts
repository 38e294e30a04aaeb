import type { WallTime } from "../../core/units.ts";
import type { PlannedRequest, PlannedStop, StopPlan } from "../../lrm/own-stops.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { stopOrders } from "../../policy/ordering/stop-order.ts";
import { stopActions } from "../../policy/stop-actions.ts";
import { buildCommand } from "../../transition/requests.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Tells the LRM how a DC would stop each resource of the active definition. */
export function configureStops(node: ThisNode): void {
  const plan = stopPlan(node.definition.policy, node.self, node.wall());
  node.events.add("lrm", { kind: "stop-plan", plan });
}

export function stopPlan(policy: PolicyDefinition, node: string, now: WallTime): StopPlan {
  const orders = stopOrders(policy);
  const plan = new Map<string, PlannedStop>();
  for (const [id, { stop, demote }] of stopActions(policy, node, now)) {
    plan.set(id, { stop: requestFor(stop), demote: requestFor(demote), order: orders.get(id) });
  }
  return plan;
}

function requestFor(action: PlanAction): PlannedRequest | undefined {
  const command = buildCommand(action, { key: "", term: 0, startFailureIsFatal: true });
  if (command?.kind !== "execute") return undefined;
  return { request: command.request, isTimeoutDefault: action.isTimeoutDefault === true };
}
