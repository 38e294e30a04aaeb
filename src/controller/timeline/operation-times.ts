import type { Millis } from "../../core/units.ts";
import type { OperationResult } from "../../model/agents/operation.ts";

/** Enough for a thousand resources; the oldest go first. */
const KEPT = 4_000;

/** The durations of successful operations, used to detect one that hangs before its timeout. */
export class OperationTimes {
  readonly #longest = new Map<string, Millis>();

  note({ resource, record }: OperationResult): void {
    const { operation, intervalMs, rc, expectedRc = 0, lastRun, lastRcChange } = record;
    if (intervalMs > 0 || rc !== expectedRc) return;
    if (lastRun === undefined || lastRcChange === undefined) return;
    const key = `${operation} ${resource}`;
    // Records are dated in whole seconds.
    const took = (lastRcChange - lastRun + 1) * 1_000;
    const longest = Math.max(took, this.#longest.get(key) ?? 0);
    this.#longest.delete(key);
    this.#longest.set(key, longest);
    if (this.#longest.size <= KEPT) return;
    for (const oldest of this.#longest.keys()) {
      this.#longest.delete(oldest);
      break;
    }
  }

  /** The longest run of this operation; undefined if none has ended while this node was the DC. */
  longest(resource: string, operation: string): Millis | undefined {
    return this.#longest.get(`${operation} ${resource}`);
  }
}
