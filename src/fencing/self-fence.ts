import type { Machine, Tick } from "../core/machine.ts";
import { type Note, note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";

export type WatchdogOrder =
  | { readonly kind: "arm"; readonly fireMs: Millis }
  | { readonly kind: "feed" }
  | { readonly kind: "disarm" };

export type SelfFenceInput =
  | Tick
  | {
      readonly kind: "facts";
      /** The watchdog's timeout; undefined if no watchdog is wanted. */
      readonly fireMs: Millis | undefined;
      readonly quorate: boolean;
      /** Quorum is lost, but the grace period has not ended. */
      readonly isInGrace?: boolean;
      /** Nothing is active here, and nothing is under way. */
      readonly idle: boolean;
      /** A start on this node is waiting for the watchdog to be armed. */
      readonly asked?: boolean;
    }
  /** The cluster wants this node fenced, so the watchdog is never fed again. */
  | { readonly kind: "condemned"; readonly reason: string }
  /** The node leaves cleanly. */
  | { readonly kind: "left" };

export type SelfFenceOutput = { readonly kind: "watchdog"; readonly order: WatchdogOrder } | Note;

/** The number of feeds per timeout. */
const FEEDS = 4;

/**
 * Decides whether this node's watchdog is fed.
 *
 *     off ──quorum, or a start──► armed ──no quorum, and something active──► starving ──► reset
 *      ▲                            │  ▲                                       │
 *      └──left, or not wanted───────┘  └───quorum again, or all has stopped────┘
 *
 * 1. It is armed at the first quorum or the first start request, which waits for it. The DC may have
 *    this node in its view before this node has quorum in its own.
 * 2. The main loop feeds it, so it fires if the main loop hangs.
 * 3. Without quorum it is fed until the grace period ends, and then only while nothing is active:
 *    a node that has stopped all resources in time need not be reset.
 * 4. Once the node is condemned, it is never fed again.
 */
export class SelfFence implements Machine<SelfFenceInput, SelfFenceOutput> {
  #fireMs: Millis | undefined;
  #armedMs: Millis | undefined;
  #isSafe = false;
  #isCondemned = false;
  #nextFeed: Instant = Number.POSITIVE_INFINITY;

  /** The state that `status` shows. */
  get state(): "off" | "fed" | "starving" {
    if (this.#armedMs === undefined) return "off";
    return this.#isSafe && !this.#isCondemned ? "fed" : "starving";
  }

  nextDeadline(): Instant | undefined {
    return this.state === "fed" ? this.#nextFeed : undefined;
  }

  step(now: Instant, input: SelfFenceInput): readonly SelfFenceOutput[] {
    switch (input.kind) {
      case "tick":
        return this.#feed(now);
      case "left":
        return this.#disarm();
      case "condemned": {
        if (this.#isCondemned || this.#armedMs === undefined) return [];
        this.#isCondemned = true;
        const message = `the cluster wants this node fenced (${input.reason}): its watchdog is no longer fed`;
        return [note("error", "self-fence", message)];
      }
      case "facts":
        return this.#judge(now, input);
    }
  }

  #judge(now: Instant, facts: Extract<SelfFenceInput, { kind: "facts" }>): SelfFenceOutput[] {
    const before = this.state;
    this.#fireMs = facts.fireMs;
    this.#isSafe = facts.quorate || facts.idle || facts.isInGrace === true;
    if (this.#isCondemned) return [];
    if (this.#fireMs === undefined) return facts.quorate || facts.idle ? this.#disarm() : [];
    const mayArm = facts.quorate || (facts.asked === true && this.#armedMs === undefined);
    if (this.#armedMs !== this.#fireMs && mayArm) return this.#arm(now, this.#fireMs);
    if (before === "fed" && this.state === "starving") {
      const seconds = (this.#armedMs ?? 0) / 1_000;
      const message = `no quorum: the watchdog resets this node in ${seconds} s unless all resources have stopped by then`;
      return [note("warn", "watchdog-starves", message)];
    }
    return before === "starving" && this.state === "fed" ? this.#feed(now, true) : [];
  }

  #arm(now: Instant, fireMs: Millis): SelfFenceOutput[] {
    this.#armedMs = fireMs;
    this.#nextFeed = now + fireMs / FEEDS;
    return [{ kind: "watchdog", order: { kind: "arm", fireMs } }];
  }

  #disarm(): SelfFenceOutput[] {
    if (this.#armedMs === undefined) return [];
    this.#armedMs = undefined;
    return [{ kind: "watchdog", order: { kind: "disarm" } }];
  }

  #feed(now: Instant, atOnce = false): SelfFenceOutput[] {
    if (this.state !== "fed" || (!atOnce && now < this.#nextFeed)) return [];
    this.#nextFeed = now + (this.#armedMs ?? 0) / FEEDS;
    return [{ kind: "watchdog", order: { kind: "feed" } }];
  }
}
