import { ACT, ORDER } from "../state/action-flags.ts";
import type { Action, Link } from "../state/entities.ts";
import { isClone } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Which actions, and which of their orderings, belong in the transition graph. */

export function belongsInGraph(action: Action): boolean {
  if (!action.is(ACT.runnable)) return false;
  if (action.is(ACT.optional) && !action.is(ACT.always)) return false;
  const resource = action.resource;
  if (resource && !resource.managed && action.task !== "monitor" && action.intervalMs === 0) {
    return false;
  }
  if (action.is(ACT.pseudo) || action.task === "stonith" || action.task === "do_shutdown")
    return true;
  const node = action.node;
  if (!node) return false;
  if (action.is(ACT.onDc)) return true;
  if (node.kind === "guest" && !node.remoteRequiresReset) return true;
  return node.online && !node.unclean;
}

/** These flags affect when an action runs, but not whether it runs. */
const ONLY_ORDER = ORDER.nextGraphsFirst | ORDER.firstGraphsNext | ORDER.ordered;

/** Whether `action` must wait for `first`. `flags` combines all links between them. */
export function inputCounts(action: Action, first: Action, flags: number): boolean {
  if (flags === ORDER.none) return false;
  const runnable = first.is(ACT.runnable);
  if (!runnable && (flags & ~ONLY_ORDER) === 0) return false;
  if (!runnable && flags & (ORDER.minRunnable | ORDER.unmigratableNextBlocks)) return false;
  const migratable = first.is(ACT.migratable);
  if (flags & ORDER.ifFirstUnmigratable && migratable) return false;
  if (flags === ORDER.ordered && migratable && first.task === "stop") return false;
  if (flags === ORDER.load) return loadCounts(action, first);
  if (flags === ORDER.antiColocation) {
    if (first.node && action.node && first.node !== action.node) return false;
    return !first.is(ACT.optional);
  }
  const owner = first.resource;
  if (owner && owner !== action.resource && owner.found.failed && !owner.managed) {
    if (first.task === "stop" && isClone(action.resource)) return false;
  }
  if (!first.is(ACT.optional)) return true;
  return first.flags & (ACT.always | ACT.inGraph) ? true : belongsInGraph(first);
}

function loadCounts(action: Action, first: Action): boolean {
  if (action.resource && action.task === "migrate_to") {
    return first.node === action.resource.assignment.node;
  }
  return first.node === action.node && !first.is(ACT.optional);
}

/** Whether the link is part of a cycle. */
function loopsBack(ws: WorkingSet, link: Link): boolean {
  ws.visits++;
  const start = link.next;
  const stack = [link];
  while (stack.length > 0) {
    const { first, next, flags } = stack.pop()!;
    if (!inputCounts(next, first, flags)) continue;
    if (first === start) return true;
    if (first.visit === ws.visits) continue;
    first.visit = ws.visits;
    for (let before = first.firstBefore; before; before = before.newerBefore) stack.push(before);
  }
  return false;
}

/** Whether the link is of a kind that `breakIfInvalid` may have to remove. */
function mayBeInvalid({ first, next, flags }: Link): boolean {
  if (first.node?.kind === "guest") return true;
  return flags === ORDER.load && next.task === "migrate_to";
}

function breakIfInvalid(ws: WorkingSet, link: Link): void {
  const { first, next } = link;
  const guest = first.node?.kind === "guest" ? first.node : undefined;
  if (guest && first.resource && !(link.flags & ORDER.guestAllowed)) {
    // A resource in a guest cannot be ordered against the guest's own container.
    const container = next.resource;
    const own = guest.connection?.container;
    if (container && (container === own || container.fillers.includes(guest.connection!))) {
      link.flags = ORDER.none;
    }
  }
  if (link.flags === ORDER.load && next.task === "migrate_to" && loopsBack(ws, link)) {
    link.flags = ORDER.none;
  }
}

/**
 * Removes impossible orderings. For example, two resources that swap nodes by migration cannot each
 * wait for the other to free its capacity.
 */
export function breakInvalidOrderings(ws: WorkingSet): void {
  for (let i = ws.actions.length - 1; i >= 0; i--) {
    const doubtful: Link[] = [];
    for (let link = ws.actions[i]!.firstBefore; link; link = link.newerBefore) {
      if (mayBeInvalid(link)) doubtful.push(link);
    }
    for (const link of doubtful.reverse()) breakIfInvalid(ws, link);
  }
}
