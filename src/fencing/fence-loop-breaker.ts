import type { Instant } from "../core/units.ts";
import {
  FENCING_LOOP_LIMIT_MAX,
  type FenceLoopLimits,
  fenceLoopLimits,
} from "../model/definition/fence-loop.ts";
import type { FencingHold } from "../model/reports/status-codes.ts";

/** Counts the fencings of each node, so that two nodes do not fence a third, or each other, forever. */
export class FenceLoopBreaker {
  readonly #fencings = new Map<string, Instant[]>();
  #limits: FenceLoopLimits = fenceLoopLimits([]);

  /** The new limits also apply to earlier fencings. */
  configure(limits: FenceLoopLimits): void {
    this.#limits = limits;
  }

  add(target: string, at: Instant): void {
    const known = this.#fencings.get(target) ?? [];
    const all = [...known, at].sort((a, b) => a - b);
    this.#fencings.set(target, all.slice(-FENCING_LOOP_LIMIT_MAX));
  }

  /** Resets the count after an operator has acted. */
  forget(target: string): void {
    this.#fencings.delete(target);
  }

  clear(): void {
    this.#fencings.clear();
  }

  /** Returns the hold on fencing this node, if any. */
  held(target: string, now: Instant): FencingHold | undefined {
    const { limit, windowMs } = this.#limits;
    const recent = (this.#fencings.get(target) ?? []).filter((at) => now - at < windowMs);
    const decisive = limit === 0 ? undefined : recent.at(-limit);
    if (decisive === undefined) return undefined;
    const leftMs = Math.round(decisive + windowMs - now);
    return { code: "FENCING_LOOP", target, times: recent.length, windowMs, leftMs };
  }

  /** The current holds, by node. */
  allHeld(now: Instant): ReadonlyMap<string, FencingHold> {
    const found = new Map<string, FencingHold>();
    for (const target of [...this.#fencings.keys()].sort()) {
      const hold = this.held(target, now);
      if (hold !== undefined) found.set(target, hold);
    }
    return found;
  }
}
