import { parseBoolean } from "../../core/written-boolean.ts";
import type {
  ColocationConstraint,
  ResourceSet,
} from "../../model/definition/policy-definition.ts";
import { INFINITY_SCORE, parseLooseScore } from "../../model/definition/score.ts";
import { ORDER } from "../state/action-flags.ts";
import {
  constraintEnd,
  expandSet,
  ignored,
  isRenumbered,
  namedMembers,
  setOf,
  setResources,
} from "../state/constraint-lookup.ts";
import type { Colocation, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { parseRole, ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Expands colocation constraints into pairs of resources. */

/** The arguments for a new colocation. An omitted role matches any role. */
export interface NewColocation {
  readonly id: string;
  readonly dependent: Resource;
  readonly primary: Resource;
  readonly score: number;
  readonly influence: boolean;
  readonly explicit: boolean;
  readonly nodeAttribute?: string | undefined;
  readonly dependentRole?: string | undefined;
  readonly primaryRole?: string | undefined;
}

/** "Started" matches any role, because a promoted instance is also started. */
function colocationRole(text: string | undefined): RoleRank {
  if (text === undefined || /^started$/i.test(text)) return ROLE.unknown;
  return parseRole(text) ?? ROLE.unknown;
}

/** Orders a mandatory anti-colocation: `first` leaves its role before `next` enters its own. */
function orderApart(
  ws: WorkingSet,
  first: Resource,
  firstRole: RoleRank,
  next: Resource,
  nextRole: RoleRank,
): void {
  const leave = firstRole === ROLE.promoted ? ["demote"] : ["stop"];
  if (firstRole === ROLE.unpromoted) leave.push("promote");
  const come = nextRole === ROLE.promoted ? ["promote"] : ["start"];
  if (nextRole === ROLE.unpromoted) come.push("demote");
  for (const a of leave)
    for (const b of come) addOrdering(ws, first.task(a), next.task(b), ORDER.antiColocation);
}

export function newColocation(ws: WorkingSet, spec: NewColocation): void {
  if (spec.score === 0) return;
  const { dependent, primary } = spec;
  const colocation: Colocation = {
    id: spec.id,
    dependent,
    primary,
    nodeAttribute: spec.nodeAttribute ?? "#uname",
    dependentRole: colocationRole(spec.dependentRole),
    primaryRole: colocationRole(spec.primaryRole),
    score: spec.score,
    influence: spec.influence,
    explicit: spec.explicit,
    sequence: ws.colocations.length,
  };
  ws.colocations.push(colocation);
  dependent.constraints.colocatedWith.push(colocation);
  primary.constraints.colocatedTo.push(colocation);
  if (spec.score > -INFINITY_SCORE) return;
  orderApart(ws, dependent, colocation.dependentRole, primary, colocation.primaryRole);
  orderApart(ws, primary, colocation.primaryRole, dependent, colocation.dependentRole);
}

function influenceOf(text: string | undefined, config: ResourceConfig): boolean {
  return parseBoolean(text) ?? config.critical;
}

function isSequential(set: ResourceSet): boolean {
  return parseBoolean(set.sequential) ?? true;
}

/** Colocates each member of a set with its neighbour. A negative score separates all pairs. */
function unpackSet(
  ws: WorkingSet,
  constraint: ColocationConstraint,
  set: ResourceSet,
  score: number,
): void {
  const own = set.score === undefined ? score : (parseLooseScore(set.score) ?? 0);
  if (own === 0 || !isSequential(set)) return;
  const add = (dependent: Resource, primary: Resource, by: Resource): void =>
    newColocation(ws, {
      id: set.id,
      dependent,
      primary,
      score: own,
      influence: influenceOf(constraint.influence, by.config),
      explicit: true,
      dependentRole: set.role,
      primaryRole: set.role,
    });
  const members = setResources(ws, constraint.id, set);
  if (own < 0) {
    members.forEach((member, i) => {
      for (const other of members.slice(0, i)) add(member, other, member);
    });
    return;
  }
  const withPrevious = set.ordering === undefined || /^group$/i.test(set.ordering);
  for (let i = 1; i < members.length; i++) {
    const previous = members[i - 1]!;
    const member = members[i]!;
    if (withPrevious) add(member, previous, member);
    else add(previous, member, member);
  }
}

/**
 * Colocates the first member of `set` with the last of `withSet`. All members of a non-sequential
 * set take part.
 */
function colocateSets(
  ws: WorkingSet,
  constraint: ColocationConstraint,
  set: ResourceSet,
  withSet: ResourceSet,
  score: number,
): void {
  if (score === 0) return;
  const all = setResources(ws, constraint.id, set);
  const allWith = setResources(ws, constraint.id, withSet);
  const dependents = isSequential(set) ? all.slice(0, 1) : all;
  const primaries = isSequential(withSet) ? allWith.slice(-1) : allWith;
  for (const dependent of dependents) {
    for (const primary of primaries) {
      newColocation(ws, {
        id: constraint.id,
        dependent,
        primary,
        score,
        influence: influenceOf(constraint.influence, dependent.config),
        explicit: true,
        dependentRole: set.role,
        primaryRole: withSet.role,
      });
    }
  }
}

/** Returns a constraint's resource sets. A tag or template in a simple constraint becomes a set. */
function setsOf(ws: WorkingSet, constraint: ColocationConstraint): ResourceSet[] | undefined {
  if (constraint.sets) return constraint.sets.map((set) => expandSet(ws, set));
  const { resource, with: other } = constraint;
  if (resource === undefined || other === undefined) return undefined;
  const tagged = namedMembers(ws, resource);
  const taggedWith = namedMembers(ws, other);
  if (!tagged && !taggedWith) return undefined;
  if (tagged && taggedWith) {
    ignored(ws, constraint.id, "two templates or tags cannot be colocated");
    return [];
  }
  const role = constraint.role === undefined ? {} : { role: constraint.role };
  const withRole = constraint.withRole === undefined ? {} : { role: constraint.withRole };
  return [setOf(ws, resource, role), setOf(ws, other, withRole)];
}

export function unpackColocation(ws: WorkingSet, constraint: ColocationConstraint): void {
  const score = constraint.score ?? 0;
  const sets = setsOf(ws, constraint);
  if (sets) {
    sets.forEach((set, i) => {
      unpackSet(ws, constraint, set, score);
      if (i > 0) colocateSets(ws, constraint, sets[i - 1]!, set, score);
    });
    return;
  }
  const dependent = constraintEnd(ws, constraint.id, constraint.resource, constraint.instance);
  const primary = constraintEnd(ws, constraint.id, constraint.with, constraint.withInstance);
  if (!dependent || !primary) return;
  if (constraint.instance !== undefined && isRenumbered(dependent)) {
    const why = `the instances of ${constraint.resource} have no fixed numbers, because it is not globally-unique`;
    ignored(ws, constraint.id, why);
    return;
  }
  newColocation(ws, {
    id: constraint.id,
    dependent,
    primary,
    score,
    influence: influenceOf(constraint.influence, dependent.config),
    explicit: true,
    nodeAttribute: constraint.nodeAttribute,
    dependentRole: constraint.role,
    primaryRole: constraint.withRole,
  });
}
