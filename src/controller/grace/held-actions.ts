import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";

/** Returns the plan without the held actions and all that wait for them; the same object if there are none. */
export function withoutHeld(plan: Plan, isHeld: (action: PlanAction) => boolean): Plan {
  const held = new Set(plan.actions.filter(isHeld));
  if (held.size === 0) return plan;
  const followers = new Map(plan.actions.map(({ id }) => [id, [] as PlanAction[]]));
  for (const action of plan.actions) for (const id of action.after) followers.get(id)?.push(action);
  for (const { id } of held) for (const follower of followers.get(id)!) held.add(follower);
  const subjects = new Set([...held].map(({ resource, node }) => resource ?? node));
  const kept = plan.actions.filter((action) => !held.has(action));
  const ids = new Map(kept.map(({ id }, index) => [id, index]));
  return {
    ...plan,
    actions: kept.map((action, id) => ({
      ...action,
      id,
      after: action.after.flatMap((each) => ids.get(each) ?? []),
    })),
    summary: plan.summary.filter(({ resource, node }) => !subjects.has(resource ?? node)),
  };
}

/**
 * The id of the resource that an action may disturb. Undefined for probes, monitors and
 * pseudo-actions.
 */
export function disturbedBy({ kind, operation, resource }: PlanAction): string | undefined {
  const disturbs = kind === "resource" && operation !== "monitor" && resource !== undefined;
  return disturbs ? resourceIdOf(resource) : undefined;
}
