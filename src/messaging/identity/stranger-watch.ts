import type { Instant, Millis } from "../../core/units.ts";
import { FrameOpener, type FrameOpenerOptions } from "../../wire/frame.ts";
import { parseHeader } from "../../wire/frame-header.ts";
import { clusterIdOf } from "../../wire/seal.ts";

/** The number of names tracked. Names can be forged, and real strangers are rare. */
const MAX_STRANGERS = 4;

/** The minimum gap between answers, as a share of the interval. It prevents answer loops. */
const ANSWER_SHARE = 0.5;

/**
 * Answers nodes that have the cluster's key but are not in the definition: they were removed, or have missed
 * a newer definition. Their frames are dropped. Without multicast or an answer, such a node would believe
 * that it is alone, and might act on that.
 */
export class StrangerWatch {
  readonly #opener: FrameOpener;
  readonly #clusterId: Uint8Array;
  readonly #answeredAt = new Map<string, Instant>();

  constructor(options: Omit<FrameOpenerOptions, "senders">) {
    this.#opener = new FrameOpener({ ...options, senders: [] });
    this.#clusterId = clusterIdOf(options.cluster);
  }

  setKeys(keys: FrameOpenerOptions["keys"]): void {
    this.#opener.setKeys(keys);
  }

  /** Whether to answer a frame from an unknown sender; at most once per half interval. */
  shouldAnswer(now: Instant, bytes: Uint8Array, intervalMs: Millis): boolean {
    const header = parseHeader(Buffer.from(bytes), this.#clusterId);
    if (typeof header === "string") return false;
    const { sender } = header;
    this.#know(sender);
    // Open the frame before the rate limit, so that a limited frame cannot be replayed later.
    if (typeof this.#opener.open(bytes) === "string") return false;
    const answeredAt = this.#answeredAt.get(sender) ?? Number.NEGATIVE_INFINITY;
    if (now - answeredAt < ANSWER_SHARE * intervalMs) return false;
    this.#answeredAt.set(sender, now);
    return true;
  }

  #know(sender: string): void {
    if (this.#answeredAt.has(sender)) return;
    const [longest] = this.#answeredAt.keys();
    if (this.#answeredAt.size >= MAX_STRANGERS) this.#answeredAt.delete(longest!);
    this.#answeredAt.set(sender, Number.NEGATIVE_INFINITY);
    this.#opener.setSenders(this.#answeredAt.keys());
  }
}
