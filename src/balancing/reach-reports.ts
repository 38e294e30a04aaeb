import { earliest } from "../core/timers.ts";
import type { Instant, Millis } from "../core/units.ts";

interface ReachFacts {
  /** The address is up here. */
  readonly isHolder: boolean;
  /** How many servers there are, or their weight. */
  readonly of: number;
  /** The longest delay before another node sees the same change. */
  readonly patienceMs: Millis;
}

/**
 * Decides when this node reports how many servers of a service it reaches. These counts determine
 * where the address runs.
 *
 * Nodes notice a failed server at different times. With immediate reports, the address would move
 * to a node that merely has not noticed yet. A count that favours a move is therefore delayed until
 * the others have had time to see the same: the holder delays decreases, and other nodes delay
 * increases.
 */
export class ReachReports {
  readonly #told = new Map<string, number>();
  readonly #due = new Map<string, Instant>();

  /** The number to report now; undefined if nothing is new, or it is too early. */
  report(
    now: Instant,
    service: string,
    count: number,
    { isHolder, of, patienceMs }: ReachFacts,
  ): number | undefined {
    const told = this.#told.get(service);
    if (count === told) {
      this.#due.delete(service);
      return undefined;
    }
    // A node that has reported nothing counts as reaching all servers.
    const before = told ?? of;
    const favoursMove = isHolder ? count < before : count > before;
    const due = favoursMove ? (this.#due.get(service) ?? now + patienceMs) : now;
    if (due > now) {
      this.#due.set(service, due);
      return undefined;
    }
    this.#due.delete(service);
    this.#told.set(service, count);
    return count;
  }

  nextDeadline(): Instant | undefined {
    return earliest(this.#due.values());
  }

  forget(service: string): void {
    this.#told.delete(service);
    this.#due.delete(service);
  }
}
