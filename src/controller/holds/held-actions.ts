import type { Plan, PlanAction } from "../../model/reports/plan.ts";

/** Removes these actions from a plan, and all that depend on them. A later plan contains them again. */
export function withoutHeld(
  plan: Plan,
  actions: readonly PlanAction[],
): { rest: Plan; removed: PlanAction[] } {
  const held = new Set(actions);
  const followers = new Map(plan.actions.map(({ id }) => [id, [] as PlanAction[]]));
  for (const action of plan.actions) for (const id of action.after) followers.get(id)?.push(action);
  for (const { id } of held) for (const follower of followers.get(id)!) held.add(follower);
  const subjects = new Set([...held].map(({ resource, node }) => resource ?? node));
  const kept = plan.actions.filter((action) => !held.has(action));
  const ids = new Map(kept.map(({ id }, index) => [id, index]));
  const rest = {
    ...plan,
    actions: kept.map((action, id) => ({
      ...action,
      id,
      after: action.after.flatMap((each) => ids.get(each) ?? []),
    })),
    summary: plan.summary.filter(({ resource, node }) => !subjects.has(resource ?? node)),
  };
  return { rest, removed: [...held] };
}
