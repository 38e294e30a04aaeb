import type { Instant, Millis } from "../../core/units.ts";
import { FrameOpener, type FrameOpenerOptions } from "../../wire/frame.ts";
import { type FrameHeader, parseHeader } from "../../wire/frame-header.ts";
import type { Acknowledgement } from "../../wire/message.ts";
import { clusterIdOf } from "../../wire/seal.ts";
import type { MessagingContext } from "../peers/messaging-context.ts";

/** Delayed frames of an ended incarnation have left the network after this time. */
const PATIENCE_MS: Millis = 500;
/** Up to this many frames may be merely delayed or duplicated. */
const LATE_FRAMES = 5;
const TELL_EVERY_MS: Millis = 1_000;

/** After a gap of this length, frames are attributed to another daemon. */
const FORGET_AFTER_MS: Millis = 10_000;

interface Speaker {
  since: Instant;
  frames: number;
  lastAt: Instant;
  toldAt: Instant;
}

/**
 * Handles nodes that send as an earlier incarnation, after a reinstallation with a slow clock or a rollback
 * of a virtual machine with its memory. Their frames look replayed, and are dropped. But a node that keeps
 * sending is alive, so it is asked to restart above the incarnation that its peers know.
 */
export class PastIncarnations {
  readonly #context: MessagingContext;
  readonly #options: Omit<FrameOpenerOptions, "senders" | "seen">;
  readonly #speakers = new Map<string, Speaker>();
  /** The main opener, which knows each node's latest incarnation. */
  readonly #newest: FrameOpener;
  /** Authenticates the frames that the main opener rejects. */
  #opener: FrameOpener | undefined;

  constructor(
    context: MessagingContext,
    newest: FrameOpener,
    options: Omit<FrameOpenerOptions, "senders" | "seen">,
  ) {
    this.#context = context;
    this.#newest = newest;
    this.#options = options;
  }

  setKeys(keys: FrameOpenerOptions["keys"]): void {
    this.#opener?.setKeys(keys);
  }

  /** Handles a frame that was dropped as outdated. `isExpected` checks its source address. */
  heard(link: number, bytes: Uint8Array, isExpected: (header: FrameHeader) => boolean): void {
    const header = parseHeader(Buffer.from(bytes), clusterIdOf(this.#options.cluster));
    if (typeof header === "string" || !this.#newest.isPast(header) || !isExpected(header)) return;
    const peer = this.#context.peers.get(header.sender);
    const way = peer?.links[link];
    if (peer === undefined || way === undefined || peer.status === "up") return;
    const speaker = this.#speaker(peer.name);
    const { now } = this.#context;
    if (speaker.frames <= LATE_FRAMES || now - speaker.since < PATIENCE_MS) return;
    if (now - speaker.toldAt < TELL_EVERY_MS) return;
    if (!this.#isAuthentic(peer.name, bytes)) return;
    speaker.toldAt = now;
    this.#context.transmit(way, outlivedMessage(peer.name, peer.incarnation));
  }

  /** Handles a peer's report that this node's incarnation is outdated. */
  told({ to, toIncarnation }: Acknowledgement): void {
    const { now, self, incarnation } = this.#context;
    if (to !== self || toIncarnation < incarnation) return;
    this.#context.emit({ kind: "outlived", incarnation: toIncarnation, at: now });
  }

  #isAuthentic(sender: string, bytes: Uint8Array): boolean {
    this.#opener ??= new FrameOpener({ ...this.#options, senders: [] });
    this.#opener.setSenders([...this.#speakers.keys(), sender]);
    return typeof this.#opener.open(bytes) !== "string";
  }

  #speaker(name: string): Speaker {
    const { now } = this.#context;
    const known = this.#speakers.get(name);
    const isNew = known === undefined || now - known.lastAt > FORGET_AFTER_MS;
    const speaker = isNew
      ? { since: now, frames: 0, lastAt: now, toldAt: Number.NEGATIVE_INFINITY }
      : known;
    speaker.lastAt = now;
    speaker.frames += 1;
    this.#speakers.set(name, speaker);
    return speaker;
  }
}

/** Tells a node that it must restart above `incarnation`. Earlier releases see an idle acknowledgement. */
function outlivedMessage(to: string, incarnation: number): Acknowledgement {
  const nothing = { stream: 0, transmission: 0, next: 0, window: 0, ranges: [] };
  return { kind: "acknowledgement", to, toIncarnation: incarnation, ...nothing };
}

/** Streams count from 1, so stream 0 marks an `outlivedMessage`. */
export function isOutlivedMessage(message: Acknowledgement): boolean {
  return message.stream === 0;
}
