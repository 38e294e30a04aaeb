import type { PolicyDefinition } from "../model/definition/policy-definition.ts";
import { readOrder } from "./start-order.ts";
import { stopOrders } from "./stop-order.ts";

/** Returns a lookup of the primitives that stop after a given one, directly or through others. */
export function laterStops(policy: PolicyDefinition): (id: string) => ReadonlySet<string> {
  const { before, after } = readOrder(policy, () => "forward");
  const orders = stopOrders(policy);
  const follows = (first: string, next: string): boolean => {
    const [a, b] = [orders.get(first), orders.get(next)];
    return a !== undefined && a.lane === b?.lane && a.step < b.step;
  };
  return (id) => {
    const later = new Set([id]);
    for (const each of later) {
      const neighbors = [...(before.get(each) ?? []), ...(after.get(each) ?? [])];
      for (const next of neighbors) if (follows(each, next)) later.add(next);
    }
    later.delete(id);
    return later;
  };
}
