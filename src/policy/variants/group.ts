import { addScores, INFINITY_SCORE } from "../../model/definition/score.ts";
import { newColocation } from "../placement/colocation-unpack.ts";
import { ORDER } from "../state/action-flags.ts";
import { pseudoAction } from "../state/action-index.ts";
import type { Colocation, Node, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import { topOf } from "../state/resource-state.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { addInternalConstraints, applyColocation, assign, createActions } from "./variant.ts";

/** Groups: each member runs with its predecessor, starts after it and stops before it. */

export function* assignGroup(
  ws: WorkingSet,
  group: Resource,
  prefer: Node | undefined,
  stopIfFail: boolean,
): NestedWork<Node | undefined> {
  if (!group.assignment.provisional) return group.assignment.node;
  if (group.assignment.assigning) return undefined;
  const first = group.children[0];
  if (!first) {
    group.assignment.provisional = false;
    return undefined;
  }
  group.assignment.assigning = true;
  group.found.role = first.found.role;
  let node: Node | undefined;
  for (const member of group.children) {
    const chosen = yield* assign(ws, member, prefer, stopIfFail);
    node ??= chosen;
  }
  group.assignment.nextRole = first.assignment.nextRole;
  group.assignment.assigning = false;
  group.assignment.provisional = false;
  return group.config.isColocatedGroup ? node : undefined;
}

export function createGroupActions(ws: WorkingSet, group: Resource): void {
  for (const member of group.children) createActions(ws, member);
  const tasks = ["start", "running", "stop", "stopped"];
  if (topOf(group).cloneConfig.isPromotable) tasks.push("demote", "demoted", "promote", "promoted");
  for (const task of tasks) pseudoAction(ws, group, task, true, true);
}

/** Orders a member's actions relative to the group's pseudo-actions and to the previous member. */
function constrainMember(
  ws: WorkingSet,
  group: Resource,
  member: Resource,
  previous: Resource | undefined,
  { ordered, promotable }: { readonly ordered: boolean; readonly promotable: boolean },
): void {
  const firstOrdered = ordered && !previous;
  const down = ORDER.nextGraphsFirst | (firstOrdered ? ORDER.ordered : 0);
  const afterDown = firstOrdered ? ORDER.firstImpliesNext : ORDER.firstGraphsNext;
  const afterUp = ORDER.unrunnableFirstBlocks | ORDER.firstImpliesNext | ORDER.firstGraphsNext;
  const unordered = ORDER.firstImpliesNext | ORDER.unrunnableFirstBlocks | ORDER.nextGraphsFirst;
  if (promotable) {
    addOrdering(ws, group.task("demote"), member.task("demote"), down);
    addOrdering(ws, member.task("demote"), group.task("demoted"), afterDown);
    addOrdering(ws, member.task("promote"), group.task("promoted"), afterUp);
    addOrdering(ws, group.task("promote"), member.task("promote"), ORDER.nextGraphsFirst);
  }
  addOrdering(ws, group.task("stop"), member.task("stop"), down);
  addOrdering(ws, member.task("stop"), group.task("stopped"), afterDown);
  addOrdering(ws, group.task("start"), member.task("start"), ORDER.nextGraphsFirst);
  addOrdering(ws, member.task("start"), group.task("running"), afterUp);
  if (!ordered) {
    addOrdering(ws, group.task("start"), member.task("start"), unordered);
    if (promotable) addOrdering(ws, group.task("promote"), member.task("promote"), unordered);
    return;
  }
  if (!previous) return;
  const up = ORDER.firstImpliesNext | ORDER.unrunnableFirstBlocks;
  addOrdering(ws, previous.task("start"), member.task("start"), up);
  addOrdering(ws, member.task("stop"), previous.task("stop"), ORDER.ordered | ORDER.restart);
  if (member.found.runningOn.length > 0 && previous.found.runningOn.length === 0) {
    // A new member precedes an active one. No restart ordering covers this pair.
    const flags = ORDER.nextImpliesFirst | ORDER.unrunnableFirstBlocks;
    addOrdering(ws, member.task("stop"), previous.task("start"), flags);
  }
  if (promotable) {
    addOrdering(ws, previous.task("promote"), member.task("promote"), up);
    addOrdering(ws, member.task("demote"), previous.task("demote"), ORDER.ordered);
  }
}

export function constrainGroup(ws: WorkingSet, group: Resource): void {
  addOrdering(ws, group.task("stop"), group.task("stopped"), ORDER.unrunnableFirstBlocks);
  addOrdering(ws, group.task("stopped"), group.task("start"), ORDER.ordered);
  addOrdering(ws, group.task("start"), group.task("running"), ORDER.unrunnableFirstBlocks);
  const ordered = group.config.isOrderedGroup;
  const colocated = group.config.isColocatedGroup;
  const promotable = topOf(group).cloneConfig.isPromotable;
  let previous: Resource | undefined;
  let lastActive: Resource | undefined;
  for (const member of group.children) {
    addInternalConstraints(ws, member);
    if (previous && colocated) {
      newColocation(ws, {
        id: "group:internal_colocation",
        dependent: member,
        primary: previous,
        score: INFINITY_SCORE,
        influence: member.config.critical,
        explicit: false,
      });
    }
    constrainMember(ws, group, member, previous, { ordered, promotable });
    if (member.found.runningOn.length > 0) {
      // A partly active group stops in sequence too, across the gaps.
      if (ordered && previous && previous.found.runningOn.length === 0 && lastActive) {
        addOrdering(ws, member.task("stop"), lastActive.task("stop"), ORDER.ordered);
      }
      lastActive = member;
    }
    previous = member;
  }
}

/** Colocates a group through its first member; the internal colocations cover the others. */
export function colocateGroupWith(
  ws: WorkingSet,
  group: Resource,
  primary: Resource,
  colocation: Colocation,
): number {
  let members: readonly Resource[] = group.children;
  if (group.config.isColocatedGroup) {
    members = group.children.slice(0, 1);
  } else if (colocation.score >= INFINITY_SCORE) {
    notColocated(ws, group, colocation);
    return 0;
  }
  let delta = 0;
  for (const member of members) {
    delta = addScores(delta, applyColocation(ws, member, primary, colocation));
  }
  group.assignment.priority = addScores(delta, group.assignment.priority);
  return delta;
}

function notColocated(ws: WorkingSet, group: Resource, colocation: Colocation): void {
  const message = `${colocation.id}: the members of ${group.id} are not colocated`;
  ws.notice("error", "group-not-colocated", message);
}

/** A mandatory colocation with a group uses the last member, since the whole group must run. */
export function colocateWithGroup(
  ws: WorkingSet,
  dependent: Resource,
  group: Resource,
  colocation: Colocation,
): number {
  if (group.assignment.provisional) return 0;
  const mandatory = colocation.score >= INFINITY_SCORE;
  let members: readonly Resource[] = group.children;
  if (group.config.isColocatedGroup) {
    members = mandatory ? group.children.slice(-1) : group.children.slice(0, 1);
  } else if (mandatory) {
    notColocated(ws, group, colocation);
    return 0;
  }
  let delta = 0;
  for (const member of members) {
    delta = addScores(delta, applyColocation(ws, dependent, member, colocation));
  }
  return delta;
}
