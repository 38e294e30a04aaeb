import type { Machine } from "../core/machine.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { MessagingOutput } from "./messaging-context.ts";
import type { MessagingInput } from "./messaging-machine.ts";

export type CutInput = MessagingInput | { readonly kind: "cut-off"; readonly forMs: Millis };

/** What was said before, the receipt of the order among it, is to arrive. */
const LAST_WORDS_MS: Millis = 80;

/**
 * A messaging layer that can be cut off from all others for a while, for a drill. It neither hears nor is heard
 * then, and does not know it: so both sides find out as with a cable that is pulled.
 */
export class CutMessaging implements Machine<CutInput, MessagingOutput> {
  readonly #whole: Machine<MessagingInput, MessagingOutput>;
  #from: Instant = Number.POSITIVE_INFINITY;
  #until: Instant = Number.NEGATIVE_INFINITY;

  constructor(whole: Machine<MessagingInput, MessagingOutput>) {
    this.#whole = whole;
  }

  step(now: Instant, input: CutInput): readonly MessagingOutput[] {
    if (input.kind === "cut-off") {
      this.#from = now + LAST_WORDS_MS;
      this.#until = now + input.forMs;
      return [];
    }
    const isCut = this.isCut(now);
    if (isCut && (input.kind === "datagram" || input.kind === "knock-answered")) return [];
    const outputs = this.#whole.step(now, input);
    return isCut ? outputs.filter(({ kind }) => kind !== "transmit" && kind !== "knock") : outputs;
  }

  isCut(now: Instant): boolean {
    return now >= this.#from && now < this.#until;
  }

  nextDeadline(): Instant | undefined {
    return this.#whole.nextDeadline();
  }
}
