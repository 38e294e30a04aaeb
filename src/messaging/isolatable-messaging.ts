import type { Machine } from "../core/machine.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { MessagingInput } from "./messaging-machine.ts";
import type { MessagingOutput } from "./peers/messaging-context.ts";

export type CutInput = MessagingInput | { readonly kind: "cut-off"; readonly forMs: Millis };

/** Delays the cut so that pending messages, including the order's acknowledgement, arrive. */
const DRAIN_MS: Millis = 80;

/**
 * Wraps the messaging layer so that a drill can drop all its traffic for a while. The layer is not informed,
 * so both sides detect the cut as they would a pulled cable.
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
      this.#from = now + DRAIN_MS;
      this.#until = now + input.forMs;
      return [];
    }
    const isCut = this.isCut(now);
    if (isCut && (input.kind === "datagram" || input.kind === "host-probe-answered")) return [];
    const outputs = this.#whole.step(now, input);
    return isCut
      ? outputs.filter(({ kind }) => kind !== "transmit" && kind !== "host-probe")
      : outputs;
  }

  isCut(now: Instant): boolean {
    return now >= this.#from && now < this.#until;
  }

  nextDeadline(): Instant | undefined {
    return this.#whole.nextDeadline();
  }
}
