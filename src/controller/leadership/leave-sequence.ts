import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { LeaveInput } from "../contracts/machine-inputs.ts";

/** The request is repeated at this interval, in case it was lost or the coordinator has changed. */
const ASK_MS: Millis = 1_000;

/** After this time, a leaving DC that only waits for other nodes transfers its role. */
const AS_DC_MS: Millis = 5_000;

/** After this time without a coordinator, the node stops its resources itself. */
const ALONE_MS: Millis = 5_000;

/** Longest time that the cluster may take to move everything away. */
export const LEAVE_TIMEOUT_MS: Millis = 120_000;

/** The interval at which the reason for the delay is logged. */
const LOG_INTERVAL_MS: Millis = 10_000;

/** A leadership transfer takes one or two round trips. After this time the node leaves regardless. */
const HANDOVER_MS: Millis = 1_000;

/** The goodbye is sent several times over about 50 ms. */
const GOODBYE_MS: Millis = 150;

export type LeaveStep =
  | "ask"
  | "tell-waiting"
  | "stop-alone"
  | "stop-late"
  | "tell-what-stays"
  | "hand-over"
  | "say-goodbye"
  | "exit";

/**
 * The steps of a clean leave: ask the coordinator to move all resources away, transfer leadership,
 * advertise the goodbye, and exit. Each step has a timeout, so that a leaving node does not hang.
 */
export class LeaveSequence {
  readonly #timers = new Timers<"ask" | "tell" | "alone" | "patience" | "hand-over" | "exit">();
  #dcUntil: Instant = Number.POSITIVE_INFINITY;
  #until: Instant = 0;
  #phase: "no" | "asking" | "stopping" | "handing-over" | "goodbye" = "no";

  get active(): boolean {
    return this.#phase !== "no";
  }

  /** Whether this node has been cleared to leave, after which it must not start anything. */
  get isReleased(): boolean {
    return this.#phase === "handing-over" || this.#phase === "goodbye";
  }

  /** Whether this node has told its peers to remove it from their views. */
  get saidGoodbye(): boolean {
    return this.#phase === "goodbye";
  }

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  step(now: Instant, { kind }: LeaveInput): LeaveStep[] {
    switch (kind) {
      case "tick":
        return this.#tick(now);
      case "begin":
        return this.#begin(now);
      case "heard":
        this.#timers.clear("alone");
        return [];
      case "released":
        return this.#released(now, ["tell-what-stays", "hand-over"]);
      case "stopped":
        return this.#released(now, ["hand-over"]);
      case "handed-over":
        return this.#handedOver(now);
    }
  }

  #begin(now: Instant): LeaveStep[] {
    if (this.#phase !== "no") return [];
    this.#phase = "asking";
    this.#dcUntil = now + AS_DC_MS;
    this.#until = now + LEAVE_TIMEOUT_MS;
    this.#timers.set("ask", now + ASK_MS);
    this.#timers.set("tell", now + LOG_INTERVAL_MS);
    this.#timers.set("alone", now + ALONE_MS);
    this.#timers.set("patience", this.#until);
    return ["ask"];
  }

  /** The time since the first request to leave. */
  askedFor(now: Instant): Millis {
    return this.#phase === "asking" ? now - (this.#until - LEAVE_TIMEOUT_MS) : 0;
  }

  /** Whether the leave has taken so long that an idle DC should transfer its role. */
  isOverdue(now: Instant): boolean {
    return this.#phase === "asking" && now >= this.#dcUntil;
  }

  /** The time that the cluster has left to move the resources. */
  patience(now: Instant): Millis {
    return Math.max(0, this.#until - now);
  }

  #released(now: Instant, steps: LeaveStep[]): LeaveStep[] {
    if (this.#phase !== "asking" && this.#phase !== "stopping") return [];
    for (const name of ["ask", "tell", "alone", "patience"] as const) this.#timers.clear(name);
    this.#phase = "handing-over";
    this.#timers.set("hand-over", now + HANDOVER_MS);
    return steps;
  }

  #handedOver(now: Instant): LeaveStep[] {
    if (this.#phase !== "handing-over") return [];
    this.#timers.clear("hand-over");
    this.#phase = "goodbye";
    this.#timers.set("exit", now + GOODBYE_MS);
    return ["say-goodbye"];
  }

  #tick(now: Instant): LeaveStep[] {
    return this.#timers.takeExpired(now).flatMap((name): LeaveStep[] => {
      switch (name) {
        case "ask":
          this.#timers.set("ask", now + ASK_MS);
          return ["ask"];
        case "tell":
          this.#timers.set("tell", now + LOG_INTERVAL_MS);
          return ["tell-waiting"];
        case "alone":
        case "patience":
          this.#phase = "stopping";
          for (const other of ["ask", "tell", "alone", "patience"] as const) {
            this.#timers.clear(other);
          }
          return [name === "alone" ? "stop-alone" : "stop-late"];
        case "hand-over":
          return this.#handedOver(now);
        default:
          return ["exit"];
      }
    });
  }
}
