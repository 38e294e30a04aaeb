import type { PlanAction } from "../model/reports/plan.ts";
import type { Flight } from "./flight-table.ts";
import { CHANGES_NOTHING, outlivesAbort, type Transition } from "./transition.ts";

/** An action of a transition that was superseded. */
export interface SupersededAction {
  readonly transition: Transition;
  readonly action: PlanAction;
}

/**
 * Tracks the remaining work of superseded transitions. An operation left in flight is completed
 * according to its own graph: the other instances are notified of a promotion even if that
 * promotion triggered the new plan.
 *
 * Its successors also keep waiting for it. The new plan treats a pending promotion as done, and
 * would otherwise start the dependent resources at once.
 */
export class SupersededWork {
  /** The leftovers, by operation key. */
  readonly #owners = new Map<string, SupersededAction>();
  /** Caches the successors of each leftover. */
  readonly #waiting = new Map<string, ReadonlySet<string>>();

  /** Takes over the actions in flight when a new plan supersedes the transition. */
  leave(transition: Transition | undefined, flights: readonly Flight[]): void {
    transition?.walk.narrow((action) => outlivesAbort(transition, action));
    for (const flight of flights) {
      if (flight.graphId === undefined) continue;
      const action = transition?.walk.action(flight.graphId);
      if (transition && action) this.add(flight.key, { transition, action });
      flight.graphId = undefined;
    }
  }

  add(key: string, owner: SupersededAction): void {
    this.#owners.set(key, owner);
  }

  /** Forgets an operation that has ended or that a newer plan has adopted. */
  remove(key: string): void {
    this.#owners.delete(key);
    this.#waiting.delete(key);
  }

  clear(): void {
    this.#owners.clear();
    this.#waiting.clear();
  }

  /** Whether a superseded graph orders the action after an operation that is still in flight. */
  mustWait(action: PlanAction): boolean {
    if (action.kind !== "resource") return false;
    const work = workOf(action);
    for (const [key, owner] of this.#owners) {
      // If the newer plan does not wait for a fencing, that fencing is no longer needed.
      const { kind, operation } = owner.action;
      if (kind === "fence" || CHANGES_NOTHING.has(operation)) continue;
      if (this.#waitingFor(key, owner).has(work)) return true;
    }
    return false;
  }

  #waitingFor(key: string, { transition, action }: SupersededAction): ReadonlySet<string> {
    const known = this.#waiting.get(key);
    if (known !== undefined) return known;
    const found = new Set(transition.walk.waitingFor(action.id).map(workOf));
    this.#waiting.set(key, found);
    return found;
  }

  /** Completes the operation and returns its follow-up actions, already marked as started. */
  succeeded(key: string): readonly SupersededAction[] {
    const owner = this.#owners.get(key);
    if (owner === undefined) return [];
    this.remove(key);
    const { transition } = owner;
    transition.walk.complete(owner.action.id);
    return followUps(transition);
  }

  /** The successors of a failed operation are never started. */
  failed(key: string): void {
    const owner = this.#owners.get(key);
    this.remove(key);
    owner?.transition.walk.fail(owner.action.id);
  }

  nodeLost(node: string): void {
    for (const { walk } of new Set([...this.#owners.values()].map((each) => each.transition))) {
      for (const action of walk.notStarted()) {
        if (action.node === node && action.kind === "resource") walk.fail(action.id);
      }
    }
  }
}

function workOf({ operation, resource, node }: PlanAction): string {
  return `${operation} ${resource} ${node}`;
}

function followUps(transition: Transition): readonly SupersededAction[] {
  const { walk } = transition;
  const found: SupersededAction[] = [];
  while (walk.hasReady) {
    for (const action of walk.ready()) {
      walk.start(action.id);
      if (action.kind === "pseudo") walk.complete(action.id);
      else found.push({ transition, action });
    }
  }
  return found;
}
