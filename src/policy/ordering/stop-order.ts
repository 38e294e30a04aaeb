import { parseBoolean } from "../../core/written-boolean.ts";
import type { StopOrder } from "../../model/agents/operation.ts";
import type {
  OrderConstraint,
  PolicyDefinition,
} from "../../model/definition/policy-definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { type Direction, readOrder } from "./start-order.ts";

/** The order in which a node stops all its primitives: one lane for those that groups and orders connect. */
export function stopOrders(policy: PolicyDefinition): Map<string, StopOrder> {
  const { before, after } = readOrder(policy, stopDirection);
  const steps = new Map<string, number>();
  const stepOf = (id: string): number => {
    if (!steps.has(id)) {
      // The provisional value ends the recursion if orders form a loop.
      steps.set(id, 0);
      steps.set(id, 1 + Math.max(0, ...[...(after.get(id) ?? [])].map(stepOf)));
    }
    return steps.get(id)!;
  };
  const orders = new Map<string, StopOrder>();
  for (const [lane, { id }] of policy.resources.flatMap(primitivesIn).entries()) {
    if (orders.has(id)) continue;
    const members = new Set([id]);
    for (const member of members) {
      orders.set(member, { lane, step: stepOf(member) });
      for (const links of [before, after]) {
        for (const other of links.get(member) ?? []) members.add(other);
      }
    }
  }
  return orders;
}

/** Optional orders count too, because both sides stop. */
export function stopDirection(constraint: OrderConstraint): Direction {
  const { sets = [], symmetrical } = constraint;
  const first = constraint.firstAction ?? sets[0]?.action;
  const then = constraint.thenAction ?? sets.at(-1)?.action ?? first;
  if (goesDown(first) !== goesDown(then)) return "ignored";
  if (goesDown(first)) return "reversed";
  return parseBoolean(symmetrical) === false ? "ignored" : "forward";
}

function goesDown(action: string | undefined): boolean {
  return action === "stop" || action === "demote";
}
