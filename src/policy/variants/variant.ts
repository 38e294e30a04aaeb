import type { Colocation, Node, Resource } from "../state/entities.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Dispatches to the methods of a resource's variant. The pipeline calls these functions for
 * top-level resources, and the variants call them for their members.
 */

/**
 * Chooses a node; `prefer` breaks ties. Without `stopIfFail`, a failed attempt can be undone.
 * Dependencies are assigned first. They may form a chain of a thousand resources, so the work is
 * nested to keep the stack flat.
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

/** Creates the actions that take a resource from its current state to the assigned one. */
export function createActions(ws: WorkingSet, resource: Resource): void {
  ws.variants[resource.variant].createActions(ws, resource);
}

/** Adds the orderings and colocations that a resource's variant implies. */
export function addInternalConstraints(ws: WorkingSet, resource: Resource): void {
  ws.variants[resource.variant].addInternalConstraints(ws, resource);
}

/**
 * Applies a colocation to a dependent primitive or group. Returns the amount added to the
 * dependent's promotion priority.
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
