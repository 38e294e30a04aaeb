import { isTrue, parseBoolean } from "../../core/written-boolean.ts";
import type { OrderConstraint, ResourceSet } from "../../model/definition/policy-definition.ts";
import { parseLooseScore } from "../../model/definition/score.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { clusterPseudoAction } from "../state/action-index.ts";
import {
  constraintEnd,
  expandSet,
  isRenumbered,
  namedMembers,
  setOf,
  setResources,
} from "../state/constraint-lookup.ts";
import type { Action, Resource, ResourceTask } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { cloneMinOf } from "../unpack/resource-flags.ts";

/** Expands order constraints into orderings of actions (Pacemaker Explained, "Ordering"). */

type Kind = "optional" | "mandatory" | "serialize";
/** "inverse" is the reverse direction of a symmetrical constraint. */
type Symmetry = "asymmetric" | "symmetric" | "inverse";

interface Binding {
  readonly kind: Kind;
  readonly symmetry: Symmetry;
}

const INVERSE: Readonly<Record<string, string>> = {
  start: "stop",
  stop: "start",
  promote: "demote",
  demote: "promote",
  promoted: "demoted",
  demoted: "promoted",
  running: "stopped",
  stopped: "running",
};

function kindOf(
  ws: WorkingSet,
  id: string,
  kind: string | undefined,
  score: string | undefined,
): Kind {
  switch (kind) {
    case undefined:
      return score !== undefined && (parseLooseScore(score) ?? 0) === 0 ? "optional" : "mandatory";
    case "Mandatory":
      return "mandatory";
    case "Optional":
      return "optional";
    case "Serialize":
      return "serialize";
    default:
      ws.notice(
        "error",
        "order-kind",
        `constraint ${id}: ${kind} is not a kind: Mandatory is used`,
      );
      return "mandatory";
  }
}

function symmetryOf(kind: Kind, symmetrical: string | undefined): Symmetry {
  const wanted = parseBoolean(symmetrical);
  if (wanted === undefined) return kind === "serialize" ? "asymmetric" : "symmetric";
  return wanted && kind !== "serialize" ? "symmetric" : "asymmetric";
}

function flagsFor(kind: Kind, first: string, symmetry: Symmetry): number {
  if (kind === "optional") return ORDER.ordered;
  if (kind === "serialize") return ORDER.serialize;
  switch (symmetry) {
    case "asymmetric":
      return ORDER.ordered | ORDER.asymmetric;
    case "inverse":
      return ORDER.ordered | ORDER.nextImpliesFirst;
    case "symmetric": {
      const blocks = first === "start" || first === "promote" ? ORDER.unrunnableFirstBlocks : 0;
      return ORDER.ordered | ORDER.firstImpliesNext | blocks;
    }
  }
}

/** Returns how many instances must be runnable before the dependent action; 0 means no minimum. */
function minimumFirst(resource: Resource, constraint: OrderConstraint): number {
  if (resource.variant !== "clone") return 0;
  const needsOne = constraint.requireAll !== undefined && !isTrue(constraint.requireAll);
  return cloneMinOf(resource.config, needsOne ? 1 : 0);
}

/** Orders `nexts` after a pseudo-action that is runnable once enough of `firsts` are. */
function orderAfterSome(
  ws: WorkingSet,
  mark: Action,
  firsts: readonly ResourceTask[],
  nexts: readonly ResourceTask[],
  flags: number,
): void {
  mark.set(ACT.requiresAny);
  const how = ORDER.minRunnable | ORDER.firstGraphsNext;
  for (const first of firsts) addOrdering(ws, first, mark, how);
  for (const next of nexts) addOrdering(ws, mark, next, flags | ORDER.unrunnableFirstBlocks);
}

function unpackSimple(ws: WorkingSet, constraint: OrderConstraint): void {
  const first = constraintEnd(ws, constraint.id, constraint.first, constraint.firstInstance);
  if (!first) return;
  const named = constraintEnd(ws, constraint.id, constraint.then, constraint.thenInstance);
  if (!named) return;
  const next = isRenumbered(named) ? named.parent! : named;
  const firstTask = constraint.firstAction ?? "start";
  const nextTask = constraint.thenAction ?? firstTask;
  const kind = kindOf(ws, constraint.id, constraint.orderKind, constraint.score);
  const symmetry = symmetryOf(kind, constraint.symmetrical);
  const restart = kind === "optional" && next.config.restartType === "restart";
  const flags = flagsFor(kind, firstTask, symmetry) | (restart ? ORDER.firstImpliesNext : 0);
  const minimum = minimumFirst(first, constraint);
  if (minimum > 0) {
    const mark = clusterPseudoAction(ws, `clone-one-or-more:${constraint.id}`);
    mark.constraintId = constraint.id;
    mark.requiredBefore = minimum;
    const firsts = first.children.map((instance) => instance.task(firstTask));
    orderAfterSome(ws, mark, firsts, [next.task(nextTask)], flags);
  } else {
    addOrdering(ws, first.task(firstTask), next.task(nextTask), flags);
  }
  if (symmetry !== "symmetric") return;
  const backFirst = INVERSE[firstTask];
  const backNext = INVERSE[nextTask];
  if (!backFirst || !backNext) {
    ws.notice(
      "warn",
      "order-inverse",
      `constraint ${constraint.id} cannot be inverted; define the reverse order explicitly`,
    );
    return;
  }
  const back = flagsFor(kind, backFirst, "inverse") | (restart ? ORDER.nextImpliesFirst : 0);
  addOrdering(ws, next.task(backNext), first.task(backFirst), back);
}

/** The orderings inside one set. */
function unpackSet(
  ws: WorkingSet,
  constraint: OrderConstraint,
  set: ResourceSet,
  parentKind: Kind,
): boolean {
  const members = setResources(ws, constraint.id, set);
  if (members.length < set.members.length) return false;
  if (members.length === 1) return true;
  const action = set.action ?? "start";
  const ownKind = set.kind !== undefined || set.score !== undefined;
  const kind = set.kind === undefined ? parentKind : kindOf(ws, set.id, set.kind, set.score);
  const symmetryKind = ownKind ? kindOf(ws, set.id, set.kind, set.score) : parentKind;
  const symmetry = symmetryOf(symmetryKind, constraint.symmetrical);
  const flags = flagsFor(kind, action, symmetry);
  const sequential = set.sequential === undefined || isTrue(set.sequential);
  members.forEach((member, i) => {
    if (kind === "serialize") {
      for (const later of members.slice(i + 1))
        addOrdering(ws, member.task(action), later.task(action), flags);
    } else if (sequential && i > 0) {
      addOrdering(ws, members[i - 1]!.task(action), member.task(action), flags);
    }
  });
  const back = INVERSE[action];
  if (symmetry === "asymmetric" || !sequential || !back) return true;
  const backFlags = flagsFor(kind, back, "inverse");
  for (let i = 1; i < members.length; i++) {
    addOrdering(ws, members[i]!.task(back), members[i - 1]!.task(back), backFlags);
  }
  return true;
}

function orderSets(
  ws: WorkingSet,
  constraint: OrderConstraint,
  set: ResourceSet,
  nextSet: ResourceSet,
  { kind, symmetry }: Binding,
): void {
  const inverse = symmetry === "inverse";
  const invert = (task: string): string => (inverse ? (INVERSE[task] ?? task) : task);
  const firstTask = invert(set.action ?? "start");
  const nextTask = invert(nextSet.action ?? "start");
  const flags = flagsFor(kind, firstTask, symmetry);
  const firsts = setResources(ws, constraint.id, set);
  const nexts = setResources(ws, constraint.id, nextSet);
  const down = firstTask === "stop" || firstTask === "demote";
  if (set.requireAll !== undefined && !isTrue(set.requireAll) && !down) {
    const mark = clusterPseudoAction(ws, `one-or-more:${set.id}`);
    mark.constraintId = set.id;
    const some = firsts.map((first) => first.task(firstTask));
    orderAfterSome(
      ws,
      mark,
      some,
      nexts.map((next) => next.task(nextTask)),
      flags,
    );
    return;
  }
  // Only an explicitly sequential set can be represented by its first or last member.
  const one = (all: Resource[], last: boolean, options: ResourceSet): Resource[] =>
    isTrue(options.sequential) ? (last ? all.slice(-1) : all.slice(0, 1)) : all;
  for (const first of one(firsts, !inverse, set)) {
    for (const next of one(nexts, inverse, nextSet)) {
      addOrdering(ws, first.task(firstTask), next.task(nextTask), flags);
    }
  }
}

function setsOf(ws: WorkingSet, constraint: OrderConstraint): ResourceSet[] | undefined {
  if (constraint.sets) return constraint.sets.map((set) => expandSet(ws, set));
  const { first, then: next } = constraint;
  if (first === undefined || next === undefined) return undefined;
  if (!namedMembers(ws, first) && !namedMembers(ws, next)) return undefined;
  const firstAction =
    constraint.firstAction === undefined ? {} : { action: constraint.firstAction };
  const thenAction = constraint.thenAction === undefined ? {} : { action: constraint.thenAction };
  return [setOf(ws, first, firstAction), setOf(ws, next, thenAction)];
}

export function unpackOrder(ws: WorkingSet, constraint: OrderConstraint): void {
  const sets = setsOf(ws, constraint);
  if (!sets) {
    unpackSimple(ws, constraint);
    return;
  }
  const kind = kindOf(ws, constraint.id, constraint.orderKind, constraint.score);
  const symmetry = symmetryOf(kind, constraint.symmetrical);
  for (let i = 0; i < sets.length; i++) {
    if (!unpackSet(ws, constraint, sets[i]!, kind)) return;
    if (i === 0) continue;
    orderSets(ws, constraint, sets[i - 1]!, sets[i]!, { kind, symmetry });
    if (symmetry === "symmetric") {
      orderSets(ws, constraint, sets[i]!, sets[i - 1]!, { kind, symmetry: "inverse" });
    }
  }
}
