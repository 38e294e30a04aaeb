import { resourceIdOf } from "../definition/instance-id.ts";
import type { ExplainReport } from "./control.ts";
import type { Placement, Plan } from "./plan.ts";
import { actionWaits } from "./plan-waits.ts";

/**
 * Resolves a name to placements. It may name a resource, group or clone, or an instance or cloned
 * group with or without its number.
 */
export function placementsOf(plan: Plan, name: string): Placement[] {
  return plan.placements.filter(({ resource, group, collective }) => {
    return [resource, group, collective].some(
      (each) => each === name || (each !== undefined && resourceIdOf(each) === name),
    );
  });
}

/** Explains the placement of one resource, or of all; undefined if the name is unknown. */
export function explainReport(plan: Plan, resource?: string): ExplainReport | undefined {
  const placements = resource === undefined ? plan.placements : placementsOf(plan, resource);
  if (resource !== undefined && placements.length === 0) return undefined;
  const names = new Set(placements.map((each) => each.resource));
  const isMeant = (name: string | undefined) => name !== undefined && names.has(name);
  return {
    resource: resource ?? "",
    placements,
    notices: plan.notices.filter((each) => each.resource === undefined || isMeant(each.resource)),
    changes: plan.summary.filter((each) => isMeant(each.resource)),
    actions: actionWaits(plan, isMeant),
  };
}
