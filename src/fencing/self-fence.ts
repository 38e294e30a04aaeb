import type { Machine, Tick } from "../core/machine.ts";
import { type Note, note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { WatchdogState } from "../model/cluster/watchdog.ts";
import { watchdogWords } from "../model/cluster/watchdog-finding.ts";

export type WatchdogOrder =
  | { readonly kind: "arm"; readonly fireMs: Millis }
  | { readonly kind: "feed" }
  | { readonly kind: "disarm" }
  /** A restart of the daemon must not extend the deadline. */
  | { readonly kind: "keep-deadline" }
  /** Reset the machine now, where that is possible. */
  | { readonly kind: "reset" };

interface Facts {
  readonly kind: "facts";
  /** The watchdog's timeout; undefined if no watchdog is wanted. */
  readonly fireMs: Millis | undefined;
  readonly quorate: boolean;
  /** Quorum is lost, but the grace period has not ended. */
  readonly isInGrace?: boolean;
  /** Nothing is active here, and nothing is under way. */
  readonly idle: boolean;
  /** Nothing is active here, but probes or queued operations may be under way. They end with the daemon. */
  readonly runsNothing?: boolean;
  /** A start on this node is waiting for the watchdog to be armed. */
  readonly asked?: boolean;
  readonly servesDc?: boolean;
  /** The CIB says that the watchdog is armed. */
  readonly isRecorded?: boolean;
  /** This node is about to leave the cluster with resources running. */
  readonly leavesActive?: boolean;
  /** The quorum ended with clean leaves. */
  readonly havePeersLeft?: boolean;
}

export type SelfFenceInput =
  | Tick
  | Facts
  | { readonly kind: "device"; readonly state: WatchdogState }
  /** The cluster wants this node fenced, so the watchdog is never fed again. */
  | { readonly kind: "condemned"; readonly reason: string }
  /** The node leaves cleanly. */
  | { readonly kind: "left" }
  /** The daemon exits, for whatever reason. */
  | { readonly kind: "exit" };

export type SelfFenceOutput = { readonly kind: "watchdog"; readonly order: WatchdogOrder } | Note;

/** The number of feeds per timeout. */
const FEEDS = 4;

/**
 * Decides whether this node's watchdog is armed and fed.
 *
 *     off ──quorum, idle, or a start──► fed ──no quorum, and something active──► starving ──► reset
 *      ▲                                │ ▲                                        │
 *      └──────exit, or not wanted───────┘ └────quorum again, or all has stopped────┘
 *
 * 1. Arming restarts the timer that an earlier daemon left running. A new daemon with active resources
 *    therefore arms only with quorum or for a start.
 * 2. The main loop feeds it, so it fires if the main loop hangs.
 * 3. Without quorum it is fed until the grace period ends, and then only while nothing is active:
 *    a node that has stopped all resources in time need not be reset.
 * 4. While resources are active, the device is closed only after `promisedMs` has been committed as 0.
 *    That includes a change of the timeout, since the device may not open again.
 * 5. Once the node is condemned, the watchdog is neither fed nor disarmed.
 * 6. A daemon that may feed it does so once more as it exits, so that its successor has the whole timeout.
 */
export class SelfFence implements Machine<SelfFenceInput, SelfFenceOutput> {
  #facts: Facts = { kind: "facts", fireMs: undefined, quorate: false, idle: false };
  #armedMs: Millis | undefined;
  #device: WatchdogState | undefined;
  /** False until the daemon takes part in the cluster. Its first probes are no reason for a reset. */
  #hasJoined = false;
  #hasExited = false;
  #condemnedAt: Instant | undefined;
  #nextFeed: Instant = Number.POSITIVE_INFINITY;

  /** The state that `status` shows. */
  get state(): "off" | "fed" | "starving" {
    if (this.#armedMs === undefined) return "off";
    const { quorate, idle, isInGrace } = this.#facts;
    const isSafe = quorate || idle || isInGrace || !this.#hasJoined;
    return isSafe && !this.isCondemned ? "fed" : "starving";
  }

  get hasExited(): boolean {
    return this.#hasExited;
  }

  get isCondemned(): boolean {
    return this.#condemnedAt !== undefined;
  }

  /** The result of the last arming; undefined until the device has reported it. */
  get device(): WatchdogState | undefined {
    return this.#device;
  }

  /** The timeout on which other nodes may rely: 0 if they must not, undefined if it is not known yet. */
  get promisedMs(): Millis | undefined {
    const { fireMs, leavesActive } = this.#facts;
    if (this.#device === undefined) return undefined;
    const staysArmed = fireMs !== undefined && this.#armedMs === fireMs && !leavesActive;
    return this.#device.proves && (staysArmed || this.isCondemned) ? this.#device.fireMs : 0;
  }

  nextDeadline(): Instant | undefined {
    if (this.#hasExited) return undefined;
    return this.state === "fed" ? this.#nextFeed : this.#overdueAt();
  }

  step(now: Instant, input: SelfFenceInput): readonly SelfFenceOutput[] {
    if (this.#hasExited) return [];
    switch (input.kind) {
      case "tick":
        if (now < (this.#overdueAt() ?? Number.POSITIVE_INFINITY)) return this.#feed(now);
        return this.#learn({
          how: "none",
          proves: false,
          fireMs: 0,
          finding: { code: "NO_RESET" },
        });
      case "device":
        return this.#learn(input.state);
      case "left":
      case "exit": {
        this.#hasExited = true;
        const { runsNothing, isRecorded } = this.#facts;
        if (!this.isCondemned && (runsNothing || (input.kind === "left" && !isRecorded)))
          return this.#disarm();
        const order = { kind: "keep-deadline" } as const;
        if (this.state === "starving") return [{ kind: "watchdog", order }];
        return input.kind === "exit" ? [...this.#feed(now, true), ...this.#deadlineNote()] : [];
      }
      case "condemned": {
        if (this.isCondemned || this.#armedMs === undefined) return [];
        this.#condemnedAt = now;
        const message = `the cluster wants this node fenced (${input.reason}): its watchdog is no longer fed`;
        return [note("error", "self-fence", message)];
      }
      case "facts":
        return this.#judge(now, input);
    }
  }

  /** A condemned node that still runs at this time has a watchdog that does not work. */
  #overdueAt(): Instant | undefined {
    if (this.#condemnedAt === undefined || !this.#device?.proves) return undefined;
    return this.#condemnedAt + 2 * this.#device.fireMs;
  }

  /** A hardware timeout cannot be extended for a restart. */
  #deadlineNote(): SelfFenceOutput[] {
    if (this.state !== "fed" || this.#device?.how !== "hardware") return [];
    const { fireMs } = this.#device;
    const message = `the watchdog resets this node in ${fireMs / 1_000} s unless a new daemon has quorum by then`;
    return [note("warn", "watchdog-deadline", message, { ms: fireMs })];
  }

  #learn(device: WatchdogState): SelfFenceOutput[] {
    this.#device = device;
    const level = device.how === "none" && this.state !== "off" ? "error" : "info";
    return [note(level, "watchdog", `watchdog: ${watchdogWords(device.finding)}`)];
  }

  #judge(now: Instant, facts: Facts): SelfFenceOutput[] {
    const before = this.state;
    const { fireMs, quorate, idle, asked = false, servesDc = false, isRecorded } = facts;
    this.#facts = facts;
    this.#hasJoined ||= quorate || asked || servesDc;
    if (this.isCondemned) return [];
    if (fireMs === undefined) return quorate || idle ? this.#disarm() : [];
    const mayArm = idle || (before === "off" ? quorate || asked : quorate && !isRecorded);
    if (this.#armedMs !== fireMs && mayArm) return this.#arm(now, fireMs);
    if (before === "fed" && this.state === "starving") {
      // The last DC has committed the disarming in advance, for resources that are to keep running.
      if (facts.havePeersLeft && !isRecorded) return this.#disarm();
      const seconds = (this.#armedMs ?? 0) / 1_000;
      const message = `no quorum: the watchdog resets this node in ${seconds} s unless all resources have stopped by then`;
      return [note("warn", "watchdog-starves", message)];
    }
    return before === "starving" && this.state === "fed" ? this.#feed(now, true) : [];
  }

  #arm(now: Instant, fireMs: Millis): SelfFenceOutput[] {
    this.#armedMs = fireMs;
    this.#device = undefined;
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
