import { constants, getPriority, setPriority } from "node:os";
import type { Millis } from "../core/units.ts";

/** A takeover has been begun by then. Not for longer: what the main thread starts meanwhile inherits it. */
const LASTS_MS: Millis = 150;

const HIGHEST = constants.priority.PRIORITY_HIGHEST;

/** Lets the main thread go before all ordinary work, for a moment. To be used by the messaging thread. */
export class TakeoverPriority {
  #timer: NodeJS.Timeout | undefined;
  #before: number | undefined;

  /** It is about to be told of so many losses. A bystander acts on no single one, but with more it may be cut off. */
  lost(nodes: number, isBystander: boolean): void {
    if (nodes > (isBystander ? 1 : 0)) this.#raise();
  }

  #raise(): void {
    try {
      // On Linux a priority belongs to a thread (setpriority(2), BUGS), and the first has the id of the process.
      const before = getPriority(process.pid);
      if (before === HIGHEST) return;
      setPriority(process.pid, HIGHEST);
      this.#before = before;
      this.#timer = setTimeout(() => this.end(), LASTS_MS);
    } catch {
      // Without the right to do so it is as prompt as ever.
    }
  }

  end(): void {
    clearTimeout(this.#timer);
    if (this.#before !== undefined) setPriority(process.pid, this.#before);
    this.#before = undefined;
  }
}
