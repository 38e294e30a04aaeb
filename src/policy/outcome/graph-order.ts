import type { PlanAction } from "../../model/reports/plan.ts";

/**
 * Sorts the actions topologically, breaking ties by the lowest id. Actions that wait on a cycle are
 * omitted.
 */
export function executionOrder(actions: readonly PlanAction[]): PlanAction[] {
  const byId = new Map(actions.map((action) => [action.id, action]));
  const waiting = new Map<number, number>();
  const next = new Map<number, number[]>();
  for (const action of actions) {
    const before = new Set(action.after.filter((id) => byId.has(id)));
    waiting.set(action.id, before.size);
    for (const id of before) {
      const list = next.get(id);
      if (list === undefined) next.set(id, [action.id]);
      else list.push(action.id);
    }
  }
  const order: PlanAction[] = [];
  let ready = [...waiting].filter(([, count]) => count === 0).map(([id]) => id);
  while (ready.length > 0) {
    const freed: number[] = [];
    for (const id of ready.sort((a, b) => a - b)) {
      order.push(byId.get(id)!);
      for (const follower of next.get(id) ?? []) {
        const left = waiting.get(follower)! - 1;
        waiting.set(follower, left);
        if (left === 0) freed.push(follower);
      }
    }
    ready = freed;
  }
  return order;
}
