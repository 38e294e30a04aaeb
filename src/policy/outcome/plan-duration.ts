import type { Millis } from "../../core/units.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { executionOrder } from "./graph-order.ts";

/** Returns the duration of a plan's critical path. */
export function planDuration(
  actions: readonly PlanAction[],
  tookMs: (action: PlanAction) => Millis,
): Millis {
  const ends = new Map<number, Millis>();
  let last = 0;
  for (const action of executionOrder(actions)) {
    const begins = action.after.reduce((latest, id) => Math.max(latest, ends.get(id) ?? 0), 0);
    const end = begins + tookMs(action);
    ends.set(action.id, end);
    last = Math.max(last, end);
  }
  return last;
}
