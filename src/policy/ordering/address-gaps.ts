import { isLocalAddress } from "../../model/definition/vip-addresses.ts";
import { ORDER } from "../state/action-flags.ts";
import { Action, type Resource } from "../state/entities.ts";
import { anyBlocked, primitivesOf } from "../state/resource-state.ts";
import type { Ordering } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";

const MANDATORY = ORDER.nextImpliesFirst | ORDER.restart;
const STOPPING: readonly string[] = ["stop", "stopped", "demote"];

/**
 * Keeps the stop order across an address that was released out of turn. In the chain file system, address, database,
 * the file system must still wait for the database.
 */
export function orderAcrossReleasedAddresses(ws: WorkingSet): void {
  const stops = ws.orderings.filter(
    ({ first, next }) => isStop(first) && isStop(next) && first.resource !== next.resource,
  );
  const leaving = new Map<Resource | undefined, Ordering[]>();
  for (const each of stops) {
    const known = leaving.get(each.first.resource);
    if (known === undefined) leaving.set(each.first.resource, [each]);
    else known.push(each);
  }
  for (const [resource, orderings] of leaving) {
    if (resource === undefined || resource.found.runningOn.length === 0 || isAddress(resource))
      continue;
    const seen = new Set<Resource>();
    const paths = [...orderings];
    for (const { first, next, flags } of paths) {
      const gap = next.resource;
      if (
        gap === undefined ||
        gap.parent === resource ||
        seen.has(gap) ||
        !isReleased(gap, resource)
      )
        continue;
      seen.add(gap);
      for (const onward of leaving.get(gap) ?? []) {
        if (onward.next.resource === resource) continue;
        // A failed stop blocks the later ones even if the address runs on another node.
        const isDirect = gap.found.runningOn.length === 0 || anyBlocked(resource);
        const binds = flags & MANDATORY && onward.flags & MANDATORY && isDirect;
        const bridge = {
          first,
          next: onward.next,
          flags: ORDER.ordered | (binds ? ORDER.nextImpliesFirst : 0),
        };
        paths.push(bridge);
        ws.orderings.push(bridge);
      }
    }
  }
}

function isStop(end: Ordering["first"]): boolean {
  return !(end instanceof Action) && STOPPING.includes(end.task);
}

function isAddress(resource: Resource): boolean {
  return primitivesOf(resource).every(({ config }) => isLocalAddress(config.agent));
}

function isReleased(address: Resource, dependent: Resource): boolean {
  return (
    dependent.found.runningOn.some((node) => !address.found.runningOn.includes(node)) &&
    isAddress(address)
  );
}
