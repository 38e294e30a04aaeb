import type { PlanAction } from "../model/plan.ts";
import type { Flight } from "./flight-table.ts";
import { CHANGES_NOTHING, outlivesAbort, type Transition } from "./transition.ts";

/** An action of a transition that was superseded. */
export interface SupersededAction {
  readonly transition: Transition;
  readonly action: PlanAction;
}

/**
 * What superseded transitions still owe. An operation that a newer plan left in flight ends by its own
 * graph: after a promotion the other instances are notified, though the promotion itself was what made
 * the newer plan necessary.
 *
 * What waited for such an operation still waits for it: the newer plan sees a promotion in flight as one
 * that has happened, and would start at once what is to follow it.
 */
export class SupersededWork {
  /** By the key of the operation in flight. */
  readonly #owners = new Map<string, SupersededAction>();
  /** What waits for that operation, found when first asked for. */
  readonly #waiting = new Map<string, ReadonlySet<string>>();

  /** A newer plan begins: all that is in flight of this one is left to it. */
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

  /** A newer plan took the operation over, with all that follows. */
  remove(key: string): void {
    this.#owners.delete(key);
    this.#waiting.delete(key);
  }

  clear(): void {
    this.#owners.clear();
    this.#waiting.clear();
  }

  /** Whether that operation is one which was to follow what is still in flight. */
  isToWait(action: PlanAction): boolean {
    if (action.kind !== "resource") return false;
    const work = workOf(action);
    for (const [key, owner] of this.#owners) {
      // Where the newer plan does not wait for a fencing, the node is not to be fenced.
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

  /** The operation succeeded: what is to be done now, already counted as started. */
  succeeded(key: string): readonly SupersededAction[] {
    const owner = this.#owners.get(key);
    if (owner === undefined) return [];
    this.remove(key);
    const { transition } = owner;
    transition.walk.complete(owner.action.id);
    return followUps(transition);
  }

  /** Nothing that follows a failure is done. */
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
