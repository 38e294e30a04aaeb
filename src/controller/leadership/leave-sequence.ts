import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { LeaveInput } from "../contracts/machine-inputs.ts";

/** Ask again so often: the coordinator may have changed, or the first word was lost. */
const ASK_MS: Millis = 1_000;

/** After so long a coordinator that only waits for others hands the DC role over. */
const AS_DC_MS: Millis = 5_000;

/** No coordinator for so long: the node stops its resources by itself. */
const ALONE_MS: Millis = 5_000;

/** Longest time that the cluster may take to move everything away. */
export const LEAVE_TIMEOUT_MS: Millis = 120_000;

/** After so long, and so often, the log says what the stop of the service waits for. */
const LOG_INTERVAL_MS: Millis = 10_000;

/** Handing over leadership takes a round trip or two; then we go, handed over or not. */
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
 * A clean leave, step by step: ask the coordinator to move everything away; released, hand over
 * leadership; say goodbye in the advertisements; exit. Each step has a time after which the next
 * one is taken all the same, because a leaving node that hangs is worse than one that goes.
 */
export class LeaveSequence {
  readonly #timers = new Timers<"ask" | "tell" | "alone" | "patience" | "hand-over" | "exit">();
  #dcUntil: Instant = Number.POSITIVE_INFINITY;
  #until: Instant = 0;
  #phase: "no" | "asking" | "stopping" | "handing-over" | "goodbye" = "no";

  get active(): boolean {
    return this.#phase !== "no";
  }

  /** Nothing is left here, and the cluster knows it: nothing may be started any more. */
  get isReleased(): boolean {
    return this.#phase === "handing-over" || this.#phase === "goodbye";
  }

  /** The others take this node out of their view, and it is no part of anything any more. */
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

  /** How long the cluster has been asked. */
  askedFor(now: Instant): Millis {
    return this.#phase === "asking" ? now - (this.#until - LEAVE_TIMEOUT_MS) : 0;
  }

  /** It asks for so long that a coordinator with nothing left here had better be another node. */
  isOverdue(now: Instant): boolean {
    return this.#phase === "asking" && now >= this.#dcUntil;
  }

  /** How long the cluster is still given. */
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
