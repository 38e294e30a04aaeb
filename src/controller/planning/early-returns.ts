import type { Definition } from "../../model/definition.ts";
import { EXECUTION } from "../../model/exit-code.ts";
import { resourceIdOf } from "../../model/instance-id.ts";
import type { Plan } from "../../model/plan.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { withoutHeld } from "../grace/held-actions.ts";
import type { Coordinator } from "./coordinator.ts";

const ENDING: readonly string[] = ["stop", "demote"];
const BEGINNING: readonly string[] = ["start", "promote"];

/**
 * Delays the return of resources to a node that is still stopping them on an earlier coordinator's order, as after a
 * loss of quorum. The working copies would otherwise stop now, and their start would wait for as long as that stop hangs.
 */
export function withoutEarlyReturns(
  definition: Definition,
  { by, status, runner }: Coordinator,
  plan: Plan,
): Plan {
  if (by?.acting !== false || !plan.actions.some(({ operation }) => ENDING.includes(operation)))
    return plan;
  const { waiting } = quickness(definition);
  const familyOf = (instance = "") => waiting.get(resourceIdOf(instance))?.family;
  const busy = new Set<string>();
  for (const node of status.memberNames()) {
    for (const { resource, operations } of status.get(node)?.history ?? []) {
      const isEnding = operations.some(
        (each) =>
          each.status === EXECUTION.pending &&
          ENDING.includes(each.operation) &&
          !runner.awaits(each.transitionKey ?? ""),
      );
      if (isEnding && familyOf(resource) !== undefined) busy.add(`${familyOf(resource)} ${node}`);
    }
  }
  if (busy.size === 0) return plan;
  const returning = new Set(
    plan.actions
      .filter(
        ({ operation, resource, node }) =>
          BEGINNING.includes(operation) && busy.has(`${familyOf(resource)} ${node}`),
      )
      .map(({ resource }) => familyOf(resource)),
  );
  // Recovery from a failure or from a second copy does not wait.
  for (const { resource, failed, current } of plan.placements) {
    if (failed || current.nodes.length > 1) returning.delete(familyOf(resource));
  }
  return withoutHeld(
    plan,
    ({ operation, resource }) => ENDING.includes(operation) && returning.has(familyOf(resource)),
  );
}
