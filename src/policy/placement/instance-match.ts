import type { Node, Resource } from "../state/entities.ts";
import { sortedNodes } from "../state/nodes.ts";
import { anyBlocked, instancesOf, locationOf, roleOf } from "../state/resource-state.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { colocationValue, sameValue } from "./colocation.ts";

/** Which instance of a clone or bundle is wanted. */
export interface WantedInstance {
  /** Where it is, and in which role: as found, not as planned. */
  readonly current: boolean;
  /** Absent or unknown: any. */
  readonly role?: RoleRank;
  /** Any node will do that has the same value of this node attribute. */
  readonly attribute?: string | undefined;
}

/** Is this instance on that node, and as it is wanted? */
export function instanceMatches(
  instance: Resource,
  node: Node,
  { current, role = ROLE.unknown, attribute }: WantedInstance,
): boolean {
  if (role !== ROLE.unknown && role !== roleOf(instance, current)) return false;
  if (anyBlocked(instance)) return false;
  const place = locationOf(instance, current);
  if (place === undefined || attribute === undefined) return place === node;
  const value = colocationValue(node, attribute, instance);
  return sameValue(colocationValue(place, attribute, instance), value);
}

function instanceOnNode(
  collective: Resource,
  node: Node,
  wanted: WantedInstance,
): Resource | undefined {
  return instancesOf(collective).find((instance) => instanceMatches(instance, node, wanted));
}

/** The instance of a collective that shares the node (or a value of its attribute) of another resource. */
export function compatibleInstance(
  ws: WorkingSet,
  resource: Resource,
  collective: Resource,
  wanted: WantedInstance,
): Resource | undefined {
  const place = locationOf(resource, wanted.current);
  if (place) return instanceOnNode(collective, place, wanted);
  for (const node of sortedNodes(ws, resource.assignment.allowed, undefined)) {
    const instance = instanceOnNode(collective, node, wanted);
    if (instance) return instance;
  }
  return undefined;
}
