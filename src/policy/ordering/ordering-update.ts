import { ACT, ORDER } from "../state/action-flags.ts";
import { orderActions } from "../state/action-index.ts";
import type { Action, Link, Node, Resource } from "../state/entities.ts";
import { isClone, isCollective, locationOf } from "../state/resource-state.ts";
import type { Work } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { awaitedAction } from "./awaited-action.ts";
import { actionFlags } from "./collective-flags.ts";
import { blockColocationDependents } from "./colocation-block.ts";
import { updateInstances } from "./interleave.ts";
import {
  applyPair,
  applyToClusterAction,
  blockedByUnmanagedStop,
  type Effect,
  FIRST_CHANGED,
  isBlockOverruled,
  NEXT_CHANGED,
} from "./ordering-effects.ts";

/**
 * Propagates the effects of orderings: a required action makes others required, and an unrunnable
 * action blocks others. Every action affected by an update is updated in turn.
 */

/** Yielding after every link would cost as much as the work itself. */
const LINKS_PER_SLICE = 100;

class OrderingUpdater {
  readonly ws: WorkingSet;
  /** The actions waiting for an update. */
  readonly #stack: Action[] = [];
  /** The actions affected by the current update, in order. */
  readonly #touched: Action[] = [];
  readonly #blocked = (action: Action): void => {
    this.enqueue(action);
    this.enqueueAfter(action);
  };

  constructor(ws: WorkingSet) {
    this.ws = ws;
  }

  enqueue(action: Action): void {
    this.#touched.push(action);
  }

  enqueueAfter(action: Action): void {
    for (let link = action.firstAfter; link; link = link.newerAfter) this.enqueue(link.next);
  }

  /**
   * Updates the actions from newest to oldest, propagating each one's effects before moving on. The
   * order matters: flags that a pseudo-action takes from its members reach older actions, but not
   * newer ones. The step limit only guards against rules that undo each other forever.
   */
  *run(): Work {
    const { actions } = this.ws;
    const limit = 1000 + 200 * actions.length;
    let done = 0;
    let steps = 0;
    for (let i = actions.length - 1; i >= 0; i--) {
      this.#stack.push(actions[i]!);
      for (let action = this.#stack.pop(); action && steps < limit; action = this.#stack.pop()) {
        action.queued = false;
        steps++;
        done += 1 + this.#update(action);
        this.#queueTouched();
        if (done < LINKS_PER_SLICE) continue;
        yield LINKS_PER_SLICE / 10;
        done = 0;
      }
    }
  }

  /** Pushes the affected actions so that the earliest is updated first, skipping queued ones. */
  #queueTouched(): void {
    for (let i = this.#touched.length - 1; i >= 0; i--) {
      const action = this.#touched[i]!;
      if (action.queued) continue;
      action.queued = true;
      this.#stack.push(action);
    }
    this.#touched.length = 0;
  }

  /** Returns the number of links examined. */
  #update(next: Action): number {
    const before = next.flags;
    let changed = 0;
    let links = 0;
    if (next.is(ACT.requiresAny)) {
      next.runnableBefore = 0;
      if (next.requiredBefore === 0) next.requiredBefore = 1;
      next.clear(ACT.runnable);
    }
    for (let link = next.firstBefore; link; link = link.newerBefore) {
      links++;
      changed &= ~FIRST_CHANGED;
      changed |= this.#updateLink(link, next);
      if (changed & FIRST_CHANGED) {
        const first = awaitedAction(link);
        this.enqueueAfter(first);
        this.enqueue(first);
      }
    }
    if (next.is(ACT.requiresAny)) {
      changed = before === next.flags ? changed & ~NEXT_CHANGED : changed | NEXT_CHANGED;
    }
    if (changed & NEXT_CHANGED) {
      if (before & ACT.runnable && !next.is(ACT.runnable)) {
        blockColocationDependents(this.ws, next, this.#blocked);
      }
      this.enqueue(next);
      this.enqueueAfter(next);
    }
    return links;
  }

  #updateLink(link: Link, next: Action): number {
    if (link.flags === ORDER.none) return 0;
    const original = link.first;
    const firstNode = placeOf(original);
    const nextNode = placeOf(next);
    if (link.flags & ORDER.ifOnSameNode && firstNode && nextNode && firstNode !== nextNode) {
      link.flags = ORDER.none;
      return 0;
    }
    if (isBlockOverruled(this.ws, link)) {
      link.flags = ORDER.none;
      return 0;
    }
    if (original.resource && link.flags & ORDER.nextCancelsFirst && !next.is(ACT.optional)) {
      original.set(ACT.optional);
      if (original.task === "reload-agent" || original.task === "reload")
        original.resource.actions.reload = false;
    }
    const first = awaitedAction(link);
    if (first !== original) {
      if (orderActions(first, next, link.flags)) {
        link.flags = ORDER.none;
        return NEXT_CHANGED;
      }
      return 0;
    }
    const nextFlags = flagsForOrdering(next, firstNode);
    return this.#applyLink(link, flagsForOrdering(first, nextNode), nextFlags);
  }

  #applyLink(link: Link, firstFlags: number, nextFlags: number): number {
    const { first, next } = link;
    let node = next.node;
    if (link.flags & ORDER.firstImpliesNextOnNode) {
      link.flags = (link.flags & ~ORDER.firstImpliesNextOnNode) | ORDER.firstImpliesNext;
      node = first.node;
    }
    // Changes to the link's flags take effect at its next update.
    const seen: SeenLink = { link, flags: link.flags, firstFlags, node };
    let changed = this.#applyNecessity(seen);
    changed |= next.resource
      ? this.#applyResourceFlags(seen)
      : applyToClusterAction(seen.flags, next, firstFlags);
    if (seen.flags & ORDER.firstGraphsNext && first.is(ACT.runnable)) {
      if (!(firstFlags & ACT.optional)) next.set(ACT.always);
    }
    if (seen.flags & ORDER.nextGraphsFirst && !(nextFlags & ACT.optional)) first.set(ACT.always);
    return changed | blockedByUnmanagedStop(seen.flags, first, next);
  }

  /** Applies the flags by which one action makes the other required. */
  #applyNecessity(seen: SeenLink): number {
    const { first, next } = seen.link;
    const isNeeded = !(seen.firstFlags & ACT.optional);
    let changed = 0;
    if (next.resource) {
      changed |= this.#apply(seen, ORDER.firstImpliesNext, ACT.optional);
      changed |= this.#apply(seen, ORDER.restart, ACT.optional | ACT.runnable);
    } else if (seen.flags & ORDER.firstImpliesNext && isNeeded && next.is(ACT.optional)) {
      next.clear(ACT.optional);
      changed |= NEXT_CHANGED;
    }
    if (!(seen.flags & ORDER.nextImpliesFirst)) return changed;
    if (first.resource) {
      // This effect is dispatched on the resource of `first`.
      const effect = effectOf(seen, ORDER.nextImpliesFirst, ACT.optional);
      changed |= this.#dispatch(first.resource, first, next, effect);
    } else if (isNeeded && first.is(ACT.runnable)) {
      first.clear(ACT.runnable);
      changed |= FIRST_CHANGED;
    }
    return changed;
  }

  #applyResourceFlags(seen: SeenLink): number {
    let changed = this.#apply(seen, ORDER.promotedNextImpliesFirst, ACT.optional);
    changed |= this.#apply(seen, ORDER.minRunnable, ACT.runnable);
    changed |= this.#apply(seen, ORDER.unrunnableFirstBlocks, ACT.runnable);
    if (seen.flags & ORDER.nestedProbe) changed |= this.#applyNestedProbe(seen);
    changed |= this.#apply(seen, ORDER.unmigratableNextBlocks, ACT.optional);
    changed |= this.#apply(seen, ORDER.nestedMigration, ACT.optional);
    changed |= this.#apply(seen, ORDER.ordered, ACT.runnable);
    return changed | this.#apply(seen, ORDER.asymmetric, ACT.runnable);
  }

  #applyNestedProbe(seen: SeenLink): number {
    const { link, firstFlags } = seen;
    const active = (link.first.resource?.found.runningOn.length ?? 0) > 0;
    if (!(firstFlags & ACT.runnable) && active) {
      link.flags = ORDER.none;
      return 0;
    }
    const effect = effectOf(seen, ORDER.unrunnableFirstBlocks, ACT.runnable);
    return this.update(link.first, link.next, effect);
  }

  /** Applies one kind of ordering, if the link is of that kind. */
  #apply(seen: SeenLink, type: number, about: number): number {
    if (!(seen.flags & type)) return 0;
    return this.update(seen.link.first, seen.link.next, effectOf(seen, type, about));
  }

  /** Applies one kind of ordering to two actions, and to the members of the resource of `next`. */
  update(first: Action, next: Action, effect: Effect): number {
    return this.#dispatch(next.resource!, first, next, effect);
  }

  #dispatch(by: Resource, first: Action, next: Action, effect: Effect): number {
    if (by.variant === "group") return this.#updateGroup(first, next, effect);
    if (isCollective(by)) return updateInstances(this, first, next, effect);
    return this.updatePair(first, next, effect);
  }

  #updateGroup(first: Action, next: Action, effect: Effect): number {
    let changed = this.updatePair(first, next, effect);
    for (const member of next.resource?.children ?? []) {
      const same = member.actions.tasks.get(next.task);
      const last = same?.findLast(({ node }) => !effect.node || node === effect.node);
      if (last) changed |= this.update(first, last, effect);
    }
    return changed;
  }

  /** The effect of one kind of ordering on exactly these two actions. */
  updatePair(first: Action, next: Action, effect: Effect): number {
    const nextBefore = next.flags;
    const firstBefore = first.flags;
    applyPair(first, next, effect);
    let changed = 0;
    if (next.flags !== nextBefore) {
      changed |= NEXT_CHANGED;
      if (next.resource?.parent) {
        // The change came through the parent's pseudo-action, so nothing else queues the
        // successors.
        this.enqueue(next);
        this.enqueueAfter(next);
      }
    }
    if (first.flags !== firstBefore) changed |= FIRST_CHANGED;
    return changed;
  }
}

/** A link as it was when its update began. */
interface SeenLink {
  readonly link: Link;
  readonly flags: number;
  /** The flags of `first`; for a clone, those of its instances on the node of `next`. */
  readonly firstFlags: number;
  readonly node: Node | undefined;
}

function effectOf({ firstFlags, node }: SeenLink, type: number, about: number): Effect {
  return { type, about, firstFlags, node };
}

/** A group's start has no node of its own, so the group's assigned node is used. */
function placeOf(action: Action): Node | undefined {
  if (action.resource?.variant === "group" && action.task === "start") {
    return locationOf(action.resource, false) ?? action.node;
  }
  return action.node;
}

/** For a clone, `optional` is evaluated on the given node and `runnable` on all nodes. */
function flagsForOrdering(action: Action, node: Node | undefined): number {
  const flags = actionFlags(action, undefined);
  if (!node || !isClone(action.resource)) return flags;
  return actionFlags(action, node) | (flags & ACT.runnable);
}

export function* updateAllActions(ws: WorkingSet): Work {
  yield* new OrderingUpdater(ws).run();
}
