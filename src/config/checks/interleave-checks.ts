import { plainValue } from "../../model/definition/plain-value.ts";
import type {
  CloneDefinition,
  Constraint,
  OrderConstraint,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";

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
  resources: readonly ResourceDefinition[],
  constraints: readonly Constraint[],
  defaults: readonly AttributeSet[],
): RestartingClones[] {
  const clones = new Map(
    resources.flatMap((each) => (each.kind === "clone" ? [[each.id, each] as const] : [])),
  );
  const isInterleaved = (clone: CloneDefinition) =>
    (plainValue(clone.meta, "interleave") ?? plainValue(defaults, "interleave")) === "true";
  return constraints.filter(isWhole).flatMap(({ first = "", then = "" }) => {
    const clone = clones.get(then);
    if (clone === undefined || !clones.has(first) || isInterleaved(clone)) return [];
    return [{ first, then }];
  });
}

function isWhole(constraint: Constraint): constraint is OrderConstraint {
  if (constraint.kind !== "order" || constraint.symmetrical === "false") return false;
  const { orderKind = "Mandatory", firstAction = "start", thenAction = "start" } = constraint;
  return orderKind === "Mandatory" && firstAction === "start" && thenAction === "start";
}
