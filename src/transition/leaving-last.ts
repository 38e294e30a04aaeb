import type { PlanAction } from "../model/reports/plan.ts";

/**
 * Orders each shutdown after all other resource actions on its node, because a node that has left
 * is assumed to run nothing. The engine orders it only after stops, but a node without a history is
 * probed first, and any resource found must still be stopped.
 */
export function orderShutdownsLast(actions: readonly PlanAction[]): readonly PlanAction[] {
  return actions.map((action) => {
    if (action.operation !== "do_shutdown") return action;
    const later = waitingFor(actions, action.id);
    const before = actions.filter(
      ({ id, kind, node }) => kind === "resource" && node === action.node && !later.has(id),
    );
    return { ...action, after: [...new Set([...action.after, ...before.map(({ id }) => id)])] };
  });
}

/** Everything that waits for that action, directly or not, and the action itself. */
function waitingFor(actions: readonly PlanAction[], id: number): ReadonlySet<number> {
  const found = new Set([id]);
  let before = 0;
  while (found.size > before) {
    before = found.size;
    for (const action of actions) {
      if (action.after.some((each) => found.has(each))) found.add(action.id);
    }
  }
  return found;
}
