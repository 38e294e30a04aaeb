import type { Resource } from "../state/entities.ts";
import { isAnonymousClone, subtree } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * An edit may lower clone-max and ban a node at once. Pacemaker stops the instance on the last node, and then moves
 * the banned one there. A running cluster instead makes the banned instance the surplus one, and restarts nothing.
 */
export function chooseSurplusInstances(ws: WorkingSet): void {
  if (ws.definition.earlier === undefined) return;
  for (const clone of ws.resources) {
    if (!isAnonymousClone(clone) || clone.children.length <= clone.cloneConfig.max) continue;
    const { allowed } = clone.assignment;
    const active = clone.children.filter(({ found }) => found.runningOn.length === 1);
    const mayStay = ({ found }: Resource): boolean =>
      found.runningOn.every(({ index }) => allowed.has(index) && allowed.get(index) >= 0);
    const banned = active.filter((each) => !each.found.orphan && !mayStay(each));
    const surplus = active.filter((each) => each.found.orphan && mayStay(each));
    for (const [index, instance] of surplus.slice(0, banned.length).entries()) {
      for (const each of subtree(instance)) each.found.orphan = false;
      for (const each of subtree(banned[index]!)) each.found.orphan = true;
    }
  }
}
