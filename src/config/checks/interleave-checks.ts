import type { Constraint, OrderConstraint } from "../../model/definition/policy-definition.ts";
import {
  optionsOf,
  type ResourceSections,
  resolvedResources,
} from "../../model/definition/resolved-resources.ts";

/**
 * Two ordered clones, where every instance of `then` restarts when an instance of `first` starts.
 */
export interface RestartingClones {
  readonly first: string;
  readonly then: string;
}

/**
 * Finds clones that are ordered as wholes. Without `interleave` an instance waits for all instances of
 * the other clone, so that a node that joins restarts the service on every other node.
 */
export function findRestartingClones(
  tree: ResourceSections,
  constraints: readonly Constraint[],
): RestartingClones[] {
  const resources = resolvedResources(tree);
  const isClone = (id: string): boolean => resources.get(id)?.written.kind === "clone";
  return constraints
    .filter(isWhole)
    .map(({ first = "", then = "" }) => ({ first, then }))
    .filter(({ first, then }) => isClone(first) && isClone(then))
    .filter(({ then }) => !optionsOf(tree, then).value("interleave"));
}

function isWhole(constraint: Constraint): constraint is OrderConstraint {
  if (constraint.kind !== "order" || constraint.symmetrical === "false") return false;
  const { orderKind = "Mandatory", firstAction = "start", thenAction = "start" } = constraint;
  return orderKind === "Mandatory" && firstAction === "start" && thenAction === "start";
}
