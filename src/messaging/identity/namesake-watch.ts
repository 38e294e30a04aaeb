import { note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import type { FrameHeader } from "../../wire/frame-header.ts";
import type { Endpoint, MessagingContext } from "../peers/messaging-context.ts";

/** Limits how often a lasting conflict is reported. */
const REPORT_EVERY_MS = 10_000;

/**
 * Frames of a lower incarnation needed before it counts: after a quick restart the network may still
 * hold the last ones of our own earlier incarnation.
 */
const FRAMES_OF_OLDER = 5;

/** Those frames must span this time, which is longer than a frame survives in a local network. */
const SPAN_OF_OLDER_MS = 1000;

/** Detects another daemon with this node's name, and ignores late frames of our earlier incarnation. */
export class NamesakeWatch {
  readonly #context: MessagingContext;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #older: { readonly since: Instant; frames: number } | undefined;

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  /** An authentic frame under our name that is not ours. */
  heard(header: FrameHeader, from: Endpoint): void {
    const { now: at, self: node, incarnation } = this.#context;
    if (header.incarnation < incarnation && !this.#isAlive(at)) return;
    if (at - this.#reportedAt < REPORT_EVERY_MS) return;
    this.#reportedAt = at;
    const address = `${from.address}:${from.port}`;
    const superseded = header.incarnation > incarnation;
    this.#context.emit({ kind: "name-conflict", node, address, superseded, at });
    const message = `another daemon runs as ${node} too, at ${address}`;
    const hint = "stop one of them, or start it under its own name with --node";
    this.#context.emit(note("error", "name-conflict", message, { address, hint }));
  }

  #isAlive(now: Instant): boolean {
    this.#older ??= { since: now, frames: 0 };
    this.#older.frames++;
    return this.#older.frames >= FRAMES_OF_OLDER && now - this.#older.since >= SPAN_OF_OLDER_MS;
  }
}
