import { constants, getPriority, setPriority } from "node:os";
import type { Millis } from "../core/units.ts";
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
  readonly #isOneOfFew: () => boolean;
  #timer: NodeJS.Timeout | undefined;
  #before: number | undefined;

  /**
   * Where dozens of daemons share a machine, their heartbeats would hold a takeover up. Only a few may go ahead of
   * them: many would delay the heartbeats until nodes are given up.
   */
  constructor(lender: Lender | undefined, isOneOfFew: () => boolean) {
    this.#lender = lender;
    this.#isOneOfFew = isOneOfFew;
  }

  /** It is about to be told of so many losses. A bystander acts on no single one, but with more it may be cut off. */
  lost(nodes: number, isBystander: boolean): void {
    if (nodes <= (isBystander ? 1 : 0)) return;
    this.#lender?.borrow(this.#isOneOfFew() ? "ahead" : "behind");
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
