import type { AddressKeeper, PlacedAddress } from "./address-keeper.ts";

/** Seconds after the first announcement. The vip agent uses the same schedule. */
const REPEATED_AFTER = [0.1, 0.5, 1, 2, 4, 8, 16, 24] as const;

/**
 * Repeats address announcements at growing intervals. The first packets after a takeover are the
 * most likely to be lost, because ports have just come up and switches are still learning.
 */
export class Announcements {
  readonly #keeper: AddressKeeper;
  readonly #timers = new Map<string, Set<NodeJS.Timeout>>();

  constructor(keeper: AddressKeeper) {
    this.#keeper = keeper;
  }

  /** Schedules all but the first of `count` announcements. `end(id)` cancels them. */
  repeat(id: string, place: PlacedAddress, count: number): void {
    this.end(id);
    const timers = new Set<NodeJS.Timeout>();
    for (const seconds of REPEATED_AFTER.slice(0, Math.max(0, count - 1))) {
      const timer = setTimeout(() => {
        timers.delete(timer);
        this.#keeper.announce(place);
      }, seconds * 1_000);
      timer.unref();
      timers.add(timer);
    }
    this.#timers.set(id, timers);
  }

  end(id: string): void {
    for (const timer of this.#timers.get(id) ?? []) clearTimeout(timer);
    this.#timers.delete(id);
  }

  close(): void {
    for (const id of this.#timers.keys()) this.end(id);
  }
}
