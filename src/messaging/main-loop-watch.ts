import { note } from "../core/note.ts";
import { Timers } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import type { MessagingContext } from "./peers/messaging-context.ts";
import type { PeerChannels } from "./peers/peer-channels.ts";

/**
 * Peers wait another `stuckAfterMs` before they take over from a stuck node. Its process exits after this
 * share of that time, so that the next daemon finds the resources still running.
 */
const TIMEOUT_SHARE = 0.5;

/** Tells the peers when the main loop of this node does not respond, and when it does again. */
export class MainLoopWatch {
  readonly #context: MessagingContext;
  readonly #channels: PeerChannels;
  readonly #timers = new Timers<"stuck" | "main-loop-timeout">();

  constructor(context: MessagingContext, channels: PeerChannels) {
    this.#context = context;
    this.#channels = channels;
    this.alive();
  }

  get nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  /** Records a heartbeat from the main loop. */
  alive(): void {
    const { now, config, isStuck, peers } = this.#context;
    this.#timers.set("stuck", now + config.stuckAfterMs);
    if (!isStuck) return;
    this.#say(false);
    this.#timers.clear("main-loop-timeout");
    // Peers stopped sending to us: tell them that there is room again.
    for (const peer of peers.values()) this.#channels.acknowledge(peer);
  }

  tick(): void {
    for (const timer of this.#timers.takeExpired(this.#context.now)) {
      if (timer === "stuck") this.#stuck();
      else this.#context.emit({ kind: "main-loop-timeout" });
    }
  }

  #stuck(): void {
    const { now, config } = this.#context;
    this.#say(true);
    const message = "the main loop of this node does not respond; its peers are informed";
    this.#context.emit(note("error", "main-stuck", message));
    this.#timers.set("main-loop-timeout", now + TIMEOUT_SHARE * config.stuckAfterMs);
  }

  #say(isStuck: boolean): void {
    this.#context.isStuck = isStuck;
    this.#context.contentChanged = true;
  }
}
