import type { TicketRecord } from "../model/cluster/cib.ts";
import type {
  Constraint,
  PolicyDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../model/definition/policy-definition.ts";
import { INFINITY_SCORE, parseScore } from "../model/definition/score.ts";
import { isMandatory } from "./ordering/start-order.ts";

/** Returns the primitives of a resource. */
export function leavesOf(resource: ResourceDefinition): readonly PrimitiveDefinition[] {
  if (resource.kind === "primitive") return [resource];
  if (resource.kind === "group") return resource.members;
  return resource.child === undefined ? [] : leavesOf(resource.child);
}

/**
 * Divides the top-level resources into families, whose members mandatory colocations and orders tie
 * together. Depending on a resource for which `staysPut` holds is not a tie.
 */
export function tiedFamilies(
  policy: PolicyDefinition,
  staysPut: (resource: ResourceDefinition) => boolean,
): ResourceDefinition[][] {
  const families = new Map(policy.resources.map((resource) => [resource, [resource]]));
  const resolve = resolver(policy);
  for (const constraint of policy.constraints) {
    const { dependents = [], basis } = sidesOf(constraint) ?? {};
    const tied = [
      ...dependents.flatMap(resolve),
      ...resolve(basis).filter((each) => !staysPut(each)),
    ];
    const merged = [...new Set(tied.map((each) => families.get(each)!))].flat();
    for (const resource of merged) families.set(resource, merged);
  }
  return [...new Set(families.values())];
}

/** Maps each primitive that depends on a ticket that the site does not hold to that ticket. */
export function awaitedTickets(
  policy: PolicyDefinition,
  tickets: readonly TicketRecord[],
): Map<string, string> {
  const held = tickets.filter(({ granted, standby }) => granted && !standby).map(({ id }) => id);
  const unmet = policy.constraints.flatMap((each) =>
    each.kind === "ticket" && !held.includes(each.ticket) ? [each] : [],
  );
  if (unmet.length === 0) return new Map();
  const resolve = resolver(policy);
  const waiting = new Map<ResourceDefinition, string>();
  for (const { ticket, resource, sets = [] } of unmet) {
    const ids = [resource, ...sets.flatMap(({ members }) => members)];
    for (const each of ids.flatMap(resolve)) waiting.set(each, ticket);
  }
  const ties = policy.constraints
    .filter((each) => each.kind !== "colocation" || (each.score ?? 0) >= 0)
    .flatMap((each) => sidesOf(each) ?? []);
  // The loop also visits the entries that it adds.
  for (const [resource, ticket] of waiting) {
    for (const { basis, dependents } of ties) {
      const tied = dependents.flatMap(resolve);
      if (!(basis === undefined ? tied : resolve(basis)).includes(resource)) continue;
      for (const each of tied) waiting.set(each, waiting.get(each) ?? ticket);
    }
  }
  return new Map(
    [...waiting].flatMap(([top, ticket]) => leavesOf(top).map(({ id }) => [id, ticket] as const)),
  );
}

interface Sides {
  readonly dependents: readonly (string | undefined)[];
  readonly basis: string | undefined;
}

/** The ids in a mandatory constraint. All members of resource sets count as dependents. */
function sidesOf(constraint: Constraint): Sides | undefined {
  const { sets = [] } = constraint;
  const members = sets.flatMap((set) => set.members);
  if (constraint.kind === "order") {
    const hasMandatorySet = sets.some(({ kind }) => kind?.toLowerCase() === "mandatory");
    if (!isMandatory(constraint) && !hasMandatorySet) return undefined;
    return { dependents: [constraint.then, ...members], basis: constraint.first };
  }
  if (constraint.kind !== "colocation") return undefined;
  const scores = [constraint.score, ...sets.map(({ score }) => parseScore(score ?? "0"))];
  if (scores.every((score) => Math.abs(score ?? 0) < INFINITY_SCORE)) return undefined;
  return { dependents: [constraint.resource, ...members], basis: constraint.with };
}

/** Maps the id of a resource, a template or a tag to the top-level resources that it concerns. */
function resolver(policy: PolicyDefinition): (id: string | undefined) => ResourceDefinition[] {
  const byId = new Map<string, ResourceDefinition[]>();
  for (const top of policy.resources) {
    const leaves = leavesOf(top).flatMap(({ id, template }) => [id, template]);
    for (const id of new Set([top.id, "child" in top ? top.child?.id : undefined, ...leaves])) {
      if (id !== undefined) byId.set(id, [...(byId.get(id) ?? []), top]);
    }
  }
  return (id = "") => (policy.tags.get(id) ?? [id]).flatMap((each) => byId.get(each) ?? []);
}
