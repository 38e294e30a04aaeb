import type {
  OrderConstraint,
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";

type Links = ReadonlyMap<string, ReadonlySet<string>>;

export interface StartOrder {
  /** Maps each primitive to those that must start directly before it. */
  readonly before: Links;
  /** The inverse of `before`: the primitives that must stop first. */
  readonly after: Links;
}

/** The primitives that start first and last within a resource. */
interface Ends {
  readonly first: readonly string[];
  readonly last: readonly string[];
}

/** The cache relies on the active definition remaining the same object. */
const known = new WeakMap<PolicyDefinition, StartOrder>();

/**
 * Returns the start dependencies from groups and mandatory orders. This is an approximation by
 * primitive: the engine itself orders instances and actions.
 */
export function startOrder(policy: PolicyDefinition): StartOrder {
  const found =
    known.get(policy) ?? readOrder(policy, (order) => (isMandatory(order) ? "forward" : "ignored"));
  known.set(policy, found);
  return found;
}

/** How a constraint counts; `reversed` exchanges its two sides. */
export type Direction = "forward" | "reversed" | "ignored";

export function readOrder(
  policy: PolicyDefinition,
  directionOf: (order: OrderConstraint) => Direction,
): StartOrder {
  const ends = new Map<string, Ends>();
  const before = new Map<string, Set<string>>();
  const after = new Map<string, Set<string>>();
  const link = (first: string, then: string): void => {
    add(before, then, first);
    add(after, first, then);
  };
  const visit = (resource: ResourceDefinition): Ends => {
    const own = endsOf(resource, visit);
    ends.set(resource.id, own);
    if (resource.kind === "primitive" && resource.template !== undefined) {
      const users = [...(ends.get(resource.template)?.first ?? []), resource.id];
      ends.set(resource.template, { first: users, last: users });
    }
    if (resource.kind === "group") {
      for (const [index, { id }] of resource.members.slice(1).entries()) {
        link(resource.members[index]!.id, id);
      }
    }
    return own;
  };
  for (const resource of policy.resources) visit(resource);
  const named = (id: string, end: keyof Ends): readonly string[] =>
    (policy.tags.get(id) ?? [id]).flatMap((each) => ends.get(each)?.[end] ?? []);
  for (const constraint of policy.constraints) {
    if (constraint.kind !== "order" || directionOf(constraint) === "ignored") continue;
    for (const [a, b] of pairsOf(constraint)) {
      const [first, then] = directionOf(constraint) === "forward" ? [a, b] : [b, a];
      for (const from of named(first, "last"))
        for (const to of named(then, "first")) link(from, to);
    }
  }
  return { before, after };
}

function add(links: Map<string, Set<string>>, key: string, value: string): void {
  const values = links.get(key);
  if (values === undefined) links.set(key, new Set([value]));
  else values.add(value);
}

function endsOf(resource: ResourceDefinition, visit: (each: ResourceDefinition) => Ends): Ends {
  if (resource.kind === "primitive") return { first: [resource.id], last: [resource.id] };
  if (resource.kind !== "group") {
    return resource.child === undefined ? { first: [], last: [] } : visit(resource.child);
  }
  const members = resource.members.map(visit);
  return { first: members[0]?.first ?? [], last: members.at(-1)?.last ?? [] };
}

/** Pacemaker Explained, "Ordering Constraints": a kind, or in old sources a score above 0. */
export function isMandatory({ orderKind, score }: OrderConstraint): boolean {
  if (orderKind !== undefined) return orderKind.toLowerCase() === "mandatory";
  return score === undefined || !/^([-+]?0+|-.*)$/.test(score.trim());
}

/** Orders consecutive sets, and consecutive members of a sequential set. */
function pairsOf({ first, then, sets = [] }: OrderConstraint): [string, string][] {
  const pairs: [string, string][] =
    first === undefined || then === undefined ? [] : [[first, then]];
  for (const [index, { members, sequential }] of sets.entries()) {
    const former = sets[index - 1]?.members ?? [];
    for (const [place, id] of members.entries()) {
      const previous = members[place - 1];
      if (sequential !== "false" && previous !== undefined) pairs.push([previous, id]);
      else for (const each of former) pairs.push([each, id]);
    }
  }
  return pairs;
}
