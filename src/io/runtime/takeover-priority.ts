import { constants, getPriority, setPriority } from "node:os";
import type { Millis } from "../../core/units.ts";
import type { PriorityLender } from "./priority-lender.ts";

/** A takeover has been begun by then. Not for longer: what the main thread starts meanwhile inherits it. */
const LASTS_MS: Millis = 150;

const HIGHEST = constants.priority.PRIORITY_HIGHEST;

type Lender = Pick<PriorityLender, "borrow" | "close">;

/**
 * Lets the main thread go before ordinary work, for a moment: by real time where that is lent, and beyond the loan by
 * its nice value. To be used by the messaging thread.
 */
export class TakeoverPriority {
  readonly #lender: Lender | undefined;
  #timer: NodeJS.Timeout | undefined;
  #before: number | undefined;

  constructor(lender: Lender | undefined) {
    this.#lender = lender;
  }

  /** Called just before the main thread learns that a peer is down. */
  peerDown(): void {
    this.#lender?.borrow();
    this.#raise();
  }

  close(): void {
    this.#lender?.close();
    this.#lower();
  }

  #raise(): void {
    try {
      // On Linux a priority belongs to a thread (setpriority(2), BUGS), and the first has the id of the process.
      const before = getPriority(process.pid);
      if (before === HIGHEST) return;
      setPriority(process.pid, HIGHEST);
      this.#before = before;
      this.#timer = setTimeout(() => this.#lower(), LASTS_MS);
    } catch {
      // Without the right to do so it is as prompt as ever.
    }
  }

  #lower(): void {
    clearTimeout(this.#timer);
    if (this.#before !== undefined) setPriority(process.pid, this.#before);
    this.#before = undefined;
  }
}
