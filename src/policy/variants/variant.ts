import type { Colocation, Node, Resource } from "../state/entities.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * What every variant does in its own way: the one place that knows all four. The stages of the
 * pipeline call these, and a collective calls them for its members.
 */

/**
 * Chooses a node; `prefer` decides ties. Without `stopIfFail` a failed try leaves no traces. What the
 * resource depends on is assigned first: that may be much, so it is work that pauses in between, and
 * that is asked for, since there may be a thousand of which each depends on the next.
 */
export function* assign(
  ws: WorkingSet,
  resource: Resource,
  prefer: Node | undefined,
  stopIfFail: boolean,
): NestedWork<Node | undefined> {
  const work = ws.variants[resource.variant].assign(ws, resource, prefer, stopIfFail);
  return (yield work) as Node | undefined;
}

/** Creates every action that takes the resource from where it is to where it is to be. */
export function createActions(ws: WorkingSet, resource: Resource): void {
  ws.variants[resource.variant].createActions(ws, resource);
}

/** Makes the orderings and colocations that a resource implies by what it is. */
export function addInternalConstraints(ws: WorkingSet, resource: Resource): void {
  ws.variants[resource.variant].addInternalConstraints(ws, resource);
}

/**
 * Applies a colocation to the dependent (a primitive or group), given its primary of any variant.
 * Answers what it added to the dependent's promotion priority.
 */
export function applyColocation(
  ws: WorkingSet,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): number {
  const apply =
    ws.variants[dependent.variant].colocateAsDependent ??
    ws.variants[primary.variant].colocateAsPrimary;
  return apply(ws, dependent, primary, colocation);
}
