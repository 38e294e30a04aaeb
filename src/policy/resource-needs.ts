import type {
  ColocationConstraint,
  PolicyDefinition,
  ResourceDefinition,
} from "../model/definition/policy-definition.ts";
import { INFINITY_SCORE, parseScore } from "../model/definition/score.ts";
import { startOrder } from "./ordering/start-order.ts";
import { leavesOf } from "./resource-ties.ts";

/**
 * Returns a function that lists a primitive and all primitives without which it cannot run, because of groups,
 * mandatory orders and mandatory colocations. Like `startOrder`, it ignores instances and roles.
 */
export function needsIn(policy: PolicyDefinition): (primitive: string) => ReadonlySet<string> {
  const { before } = startOrder(policy);
  const leaves = leavesById(policy);
  const named = (id: string): string[] =>
    (policy.tags.get(id) ?? [id]).flatMap((each) => leaves.get(each) ?? []);
  const hosts = new Map<string, string[]>();
  for (const constraint of policy.constraints) {
    if (constraint.kind !== "colocation") continue;
    for (const [dependent, basis] of mandatoryPairs(constraint))
      for (const id of named(dependent)) hosts.set(id, [...(hosts.get(id) ?? []), ...named(basis)]);
  }
  return (primitive) => {
    const needed = new Set([primitive]);
    // The loop also visits the entries that it adds.
    for (const id of needed)
      for (const each of [...(before.get(id) ?? []), ...(hosts.get(id) ?? [])]) needed.add(each);
    return needed;
  };
}

/** The primitives of each resource and template. */
function leavesById({ resources }: PolicyDefinition): Map<string, string[]> {
  const leaves = new Map<string, string[]>();
  const add = (id: string, { id: leaf }: ResourceDefinition): void => {
    leaves.set(id, [...(leaves.get(id) ?? []), leaf]);
  };
  for (const top of resources) {
    const child = "child" in top ? top.child?.id : undefined;
    for (const leaf of leavesOf(top))
      for (const id of new Set([top.id, child, leaf.id, leaf.template]))
        if (id !== undefined) add(id, leaf);
  }
  return leaves;
}

/** A member of a sequential set is colocated with the one before it, and a set with the next set. */
function mandatoryPairs(constraint: ColocationConstraint): [dependent: string, basis: string][] {
  const { resource, with: basis, score = 0, sets = [] } = constraint;
  const isMandatory = score >= INFINITY_SCORE;
  if (resource !== undefined && basis !== undefined) return isMandatory ? [[resource, basis]] : [];
  return sets.flatMap(({ members, sequential, score: own }, index) => {
    const isChain = sequential !== "false" && (parseScore(own ?? "") ?? score) >= INFINITY_SCORE;
    const next = isMandatory ? (sets[index + 1]?.members ?? []) : [];
    return members.flatMap((id, place) =>
      [...(isChain ? members.slice(0, place) : []), ...next].map((each): [string, string] => [
        id,
        each,
      ]),
    );
  });
}
