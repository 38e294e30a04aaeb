import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Colocation, Resource } from "../state/entities.ts";
import { isBundled, topOf } from "../state/resource-state.ts";

/**
 * Lists the colocations that apply to a resource: its own and those inherited from its group, clone
 * or bundle. A colocated group is represented by its first member as a dependent and by its last
 * member as a primary. The group's internal colocations cover the other members.
 */

const RANK = { primitive: 0, group: 1, clone: 2, bundle: 3 } as const;

function compare(a: Colocation, b: Colocation, ra: Resource, rb: Resource): number {
  if (ra.assignment.priority !== rb.assignment.priority)
    return rb.assignment.priority - ra.assignment.priority;
  if (ra.variant !== rb.variant) return RANK[rb.variant] - RANK[ra.variant];
  if (ra.variant === "clone" && ra.cloneConfig.isPromotable !== rb.cloneConfig.isPromotable)
    return ra.cloneConfig.isPromotable ? -1 : 1;
  if (ra.id !== rb.id) return ra.id < rb.id ? -1 : 1;
  return b.sequence - a.sequence;
}

/** Returns the colocations in which the resource is the dependent, most important primary first. */
export function thisWithColocations(resource: Resource): readonly Colocation[] {
  const { constraints } = resource;
  if (!constraints.thisWith || isBundled(resource)) {
    const found: Colocation[] = [];
    collectThisWith(resource, resource, found);
    constraints.thisWith = found.sort((a, b) => compare(a, b, a.primary, b.primary));
  }
  return constraints.thisWith;
}

/** Returns the colocations in which the resource is the primary, most important dependent first. */
export function withThisColocations(resource: Resource): readonly Colocation[] {
  const { constraints } = resource;
  if (!constraints.withThis || isBundled(resource)) {
    const found: Colocation[] = [];
    collectWithThis(resource, resource, found);
    constraints.withThis = found.sort((a, b) => compare(a, b, a.dependent, b.dependent));
  }
  return constraints.withThis;
}

function collectThisWith(resource: Resource, asker: Resource, found: Colocation[]): void {
  const { constraints } = resource;
  switch (resource.variant) {
    case "primitive":
      if (resource !== asker) {
        for (const c of constraints.colocatedWith) if (c.explicit) found.push(c);
        return;
      }
      found.push(...constraints.colocatedWith);
      if (resource.parent) collectThisWith(resource.parent, asker, found);
      return;
    case "group":
      collectGroupWith(resource, asker, found);
      return;
    case "clone":
      found.push(...constraints.colocatedWith);
      if (resource.parent) collectThisWith(resource.parent, asker, found);
      return;
    case "bundle":
      if (representsBundle(resource, asker)) found.push(...constraints.colocatedWith);
  }
}

/**
 * A bundle's colocations apply to its containers. They also apply to a contained promotable
 * resource, but only once roles are being chosen.
 */
function representsBundle(bundle: Resource, asker: Resource): boolean {
  if (bundle === asker || asker.replica) return true;
  const inner = bundle.bundle?.childClone;
  if (!inner?.cloneConfig.isPromotable || topOf(asker) !== inner) return false;
  return asker === inner ? inner.assignment.promotionSorted : !asker.assignment.provisional;
}

function collectGroupWith(group: Resource, asker: Resource, found: Colocation[]): void {
  const first = group.children[0];
  if (!first) return;
  if (group === asker || asker === first) {
    found.push(...group.constraints.colocatedWith);
    if (group.parent) collectThisWith(group.parent, asker, found);
    for (const member of group.children)
      if (member !== asker) collectThisWith(member, asker, found);
    return;
  }
  // An unmanaged member breaks the internal chain, so later members need the group's mandatory
  // colocations themselves.
  for (const member of group.children) {
    if (member === asker) return;
    if (member.managed) continue;
    for (const c of group.constraints.colocatedWith) if (c.score >= INFINITY_SCORE) found.push(c);
    const clone = group.parent;
    if (clone)
      for (const c of clone.constraints.colocatedWith) if (c.score >= INFINITY_SCORE) found.push(c);
    return;
  }
}

function collectWithThis(resource: Resource, asker: Resource, found: Colocation[]): void {
  const { constraints } = resource;
  switch (resource.variant) {
    case "primitive":
      if (resource !== asker) {
        for (const c of constraints.colocatedTo) if (c.explicit) found.push(c);
        return;
      }
      found.push(...constraints.colocatedTo);
      if (resource.parent) collectWithThis(resource.parent, asker, found);
      return;
    case "group": {
      const last = resource.children[resource.children.length - 1];
      if (!last || (resource !== asker && asker !== last)) return;
      found.push(...constraints.colocatedTo);
      if (resource.parent) collectWithThis(resource.parent, asker, found);
      for (const member of resource.children) {
        if (member !== asker) collectWithThis(member, asker, found);
      }
      return;
    }
    case "clone":
      found.push(...constraints.colocatedTo);
      if (resource.parent) collectWithThis(resource.parent, asker, found);
      return;
    case "bundle":
      if (representsBundle(resource, asker)) found.push(...constraints.colocatedTo);
  }
}
