import type { Node, Resource } from "../state/entities.ts";
import { sortedNodes } from "../state/nodes.ts";
import { anyBlocked, instancesOf, locationOf, roleOf } from "../state/resource-state.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { colocationValue, sameValue } from "./colocation.ts";

/** Criteria for selecting an instance of a clone or bundle. */
export interface WantedInstance {
  /** Match the current node and role instead of the planned ones. */
  readonly current: boolean;
  /** An absent or unknown role matches any role. */
  readonly role?: RoleRank;
  /** Match any node that has the same value of this node attribute. */
  readonly attribute?: string | undefined;
}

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
