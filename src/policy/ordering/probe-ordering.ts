import { compatibleInstance } from "../placement/instance-match.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { actionsInSlot, orderActions } from "../state/action-index.ts";
import type { Action, Link, Resource } from "../state/entities.ts";
import { actionsAt } from "../state/ordering.ts";
import { isCollective, primitivesOf, topOf } from "../state/resource-state.ts";
import type { Work } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Orders further actions after probes: those that would follow a stop of the probed resource, which
 * may turn out to be running, and restarts of its dependents.
 */

/** An inactive instance must not start before its clone is probed everywhere. */
function orderInstanceStarts(probe: Action, link: Link): void {
  const next = link.next;
  const clone = next.resource;
  if (!clone || !isCollective(clone) || probe.is(ACT.runnable)) return;
  if (link.flags & ORDER.unrunnableFirstBlocks || next.task !== "start") return;
  if (topOf(probe.resource!) !== clone) return;
  for (let after = next.firstAfter; after; after = after.newerAfter) {
    const instance = after.next.resource;
    if (!instance || instance.found.runningOn.length > 0 || after.next.task !== "start") continue;
    if (topOf(instance) !== clone) continue;
    orderActions(probe, after.next, ORDER.ordered | ORDER.unrunnableFirstBlocks);
  }
}

/** Returns the stops (or demotes) that would precede this start (or promote) in a restart. */
function downCounterparts(action: Action): readonly Action[] {
  const resource = action.resource;
  if (resource?.variant !== "primitive") return [];
  if (action.task === "start") return actionsInSlot(resource.actions, "stop_0");
  if (action.task === "promote") return actionsInSlot(resource.actions, "demote_0");
  return [];
}

/**
 * Finds the actions from which orderings lead to a restart. This prunes the search: in a chain of
 * clones, the search from each instance's probe would otherwise visit every other instance.
 */
function leadingToRestarts(ws: WorkingSet): ReadonlySet<Action> {
  const leading = new Set<Action>();
  const stack = ws.actions.filter((action) => downCounterparts(action).length > 0);
  while (stack.length > 0) {
    const action = stack.pop()!;
    if (leading.has(action)) continue;
    leading.add(action);
    for (let link = action.firstBefore; link; link = link.newerBefore) stack.push(link.first);
  }
  return leading;
}

/** Follows the orderings from a start and collects every stop that is part of a restart. */
class RestartFinder {
  readonly #ws: WorkingSet;
  readonly #probed: Resource;
  readonly #leading: ReadonlySet<Action>;
  readonly found = new Set<Action>();
  visited = 0;

  constructor(ws: WorkingSet, probed: Resource, leading: ReadonlySet<Action>) {
    this.#ws = ws;
    this.#probed = probed;
    this.#leading = leading;
    ws.visits++;
  }

  follow(start: Action): void {
    const stack = [start];
    while (stack.length > 0) {
      const after = stack.pop()!;
      if (after.visit === this.#ws.visits || !this.#leading.has(after)) continue;
      after.visit = this.#ws.visits;
      this.visited++;
      if (after.resource !== this.#probed) {
        for (const down of downCounterparts(after)) if (!down.is(ACT.pseudo)) this.found.add(down);
      }
      for (const next of this.#successors(after)) stack.push(next);
    }
  }

  #successors(after: Action): Action[] {
    const resource = after.resource;
    const collective = resource !== undefined && isCollective(resource);
    const interleaved = collective && resource.cloneConfig.interleave;
    const partner = interleaved
      ? compatibleInstance(this.#ws, this.#probed, resource, { current: false })
      : undefined;
    const found: Action[] = [];
    for (let link = after.firstAfter; link; link = link.newerAfter) {
      const next = link.next.resource;
      if (!(link.flags & ORDER.firstImpliesNext)) {
        if (!resource || resource.variant === "primitive" || this.#probed.parent === resource)
          continue;
        if (!next || isCollective(next) || next.parent !== resource) continue;
        if (interleaved && partner !== next) continue;
      }
      found.push(link.next);
    }
    return found;
  }
}

function* orderRestarts(ws: WorkingSet, primitive: Resource, leading: ReadonlySet<Action>): Work {
  const probes = actionsInSlot(primitive.actions, "monitor_0");
  const cache = new Map<Action, ReadonlySet<Action>>();
  for (const probe of probes) {
    const last = probe.lastAfter;
    // Links that this loop adds are not visited.
    for (let link = probe.firstAfter; link; link = link === last ? undefined : link.newerAfter) {
      orderInstanceStarts(probe, link);
      if (probe.is(ACT.deferred) || !leading.has(link.next)) continue;
      let stops = cache.get(link.next);
      if (!stops) {
        const finder = new RestartFinder(ws, primitive, leading);
        finder.follow(link.next);
        yield finder.visited / 20;
        stops = finder.found;
        cache.set(link.next, stops);
      }
      for (const stop of stops) orderActions(probe, stop, ORDER.ordered);
    }
  }
}

function isNeededBefore(probe: Action, next: Action): boolean {
  if (probe.is(ACT.deferred)) return false;
  const sameNode = probe.node === next.node;
  if (next.task === "stonith" && sameNode && next.fenceOperation === "on") return false;
  return !(next.task === "do_shutdown" && probe.node && next.node && !sameNode);
}

/** "Stop A, then X" implies "probe A, then X", because A may be found running. */
function orderLikeStops(ws: WorkingSet): void {
  for (const o of ws.orderings) {
    const first = o.first.resource;
    const next = o.next.resource;
    if (o.flags === ORDER.none || !first || first === next || o.first.task !== "stop") continue;
    if (next && first.container === next && o.next.task === "stop") continue;
    const probes = actionsInSlot(first.actions, "monitor_0");
    if (probes.length === 0) continue;
    let flags: number =
      ORDER.ordered | (o.flags & (ORDER.ifFirstUnmigratable | ORDER.ifOnSameNode));
    if (o.flags === ORDER.antiColocation || o.flags === ORDER.load) flags = o.flags;
    const nexts = actionsAt(o.next);
    for (const probe of probes) {
      for (const next of nexts) if (isNeededBefore(probe, next)) orderActions(probe, next, flags);
    }
  }
}

/** Adds all orderings that probes imply. */
export function* orderProbes(ws: WorkingSet): Work {
  const leading = leadingToRestarts(ws);
  yield ws.actions.length / 50;
  for (const resource of ws.resources) {
    for (const primitive of primitivesOf(resource)) {
      if (actionsInSlot(primitive.actions, "monitor_0").length > 0) {
        yield* orderRestarts(ws, primitive, leading);
      }
    }
    yield 2;
  }
  orderLikeStops(ws);
  yield ws.orderings.length / 50;
}
