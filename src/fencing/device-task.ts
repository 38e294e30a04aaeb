import type { Instant, Millis } from "../core/units.ts";
import { hostCheckOf } from "../model/definition/device-targets.ts";
import {
  type DeviceUse,
  deviceBudget,
  hostCheckAction,
  isOnTarget,
  offAction,
  proofOf,
  retriesOf,
  runTimeout,
  stepTimeout,
  verifyTimeout,
  withPlug,
} from "./device-use.ts";
import type { DeviceAction, DeviceOutcome, PowerState } from "./fence-types.ts";
import { plugFor } from "./plug-list.ts";

/** How a task reaches its device. */
export interface DeviceCaller {
  call(now: Instant, use: DeviceUse, action: DeviceAction, latest: Instant): number;
  kill(runId: number): void;
  /** When this node may repeat an `off` or try another level; infinity forbids even the first `off`. */
  nextTurn?(): Instant;
  /** Whether to read the state before the order. */
  readonly readsStateFirst?: boolean;
}

export interface TaskResult {
  readonly ok: boolean;
  readonly detail: string;
}

type Step = "check" | "first-look" | "order" | "look";

const PAUSE_MS: Millis = 1_000;

/** The number of status polls after which the order is repeated. */
const POLLS_PER_ORDER = 20;

/** As in Pacemaker, a fence agent that has used this part of its timeout is not run again. */
const RETRY_PART = 0.7;

/**
 * Brings a node to a power state with one device.
 *
 * The task gives the order and then polls the state, even if the order failed: some controllers
 * report "already off" as an error. Polling continues until the deadline, since some controllers
 * lag by many seconds. A failed order is repeated `retries` times. A successful order that cannot
 * be verified is a failure.
 *
 * If the definition does not assign the node to the device (`host-check`), the device is first
 * asked whether it can switch it. With `readsStateFirst`, the order is given only if the device
 * reports the opposite state, so that a node that has power is not switched on again.
 */
export class DeviceTask {
  #use: DeviceUse;
  readonly #goal: PowerState;
  /** The end of the whole task. */
  readonly #limit: Instant;
  /** The end of the present step. */
  #deadline: Instant = Number.POSITIVE_INFINITY;
  #retryUntil: Instant = Number.POSITIVE_INFINITY;
  readonly #caller: DeviceCaller;
  readonly #order: DeviceAction;
  #runId: number | undefined;
  #running: Step = "order";
  #next: Step = "order";
  #verifyUntil: Instant = Number.POSITIVE_INFINITY;
  #wakeAt: Instant | undefined;
  #ordered = false;
  #mayOrder = true;
  #hasTried = false;
  readonly #startedAt: Instant;
  /** The time until the first success. */
  tookMs: Millis | undefined;
  #retriesLeft: number;
  #polls = 0;
  #failedPolls = 0;
  #lastDetail = "";
  /** The time at which the device reported the goal state. */
  #verifiedAt: Instant | undefined;
  result: TaskResult | undefined;

  constructor(use: DeviceUse, goal: PowerState, until: Instant, now: Instant, io: DeviceCaller) {
    this.#use = use;
    this.#goal = goal;
    this.#caller = io;
    this.#startedAt = now;
    this.#limit = Math.min(until, now + (deviceBudget(use.device) ?? Number.POSITIVE_INFINITY));
    this.#order = goal === "off" ? offAction(use.device) : "on";
    this.#retriesLeft = retriesOf(use.device);
    if (use.problem !== undefined) this.result = { ok: false, detail: use.problem };
    else this.#begin(now, hostCheckAction(use) === undefined ? this.#firstStep() : "check");
  }

  get use(): DeviceUse {
    return this.#use;
  }

  nextDeadline(): Instant | undefined {
    if (this.result !== undefined) return undefined;
    return Math.min(this.#wakeAt ?? Number.POSITIVE_INFINITY, this.#deadline);
  }

  tick(now: Instant): void {
    if (this.result !== undefined) return;
    if (now >= this.#deadline) {
      const said = this.#lastDetail === "" ? "it did not answer" : this.#lastDetail;
      this.#finish(false, `not ${this.#goal} in time: ${said}`);
    } else if (this.#wakeAt !== undefined && now >= this.#wakeAt) {
      this.#wakeAt = undefined;
      this.#run(now, this.#next);
    }
  }

  /** True if the answer was for this task. */
  done(now: Instant, runId: number, outcome: DeviceOutcome): boolean {
    if (runId !== this.#runId) return false;
    this.#runId = undefined;
    if (this.#running === "order") this.#orderDone(now, outcome);
    else if (this.#running === "check") this.#checked(now, outcome);
    else if (this.#running === "first-look") this.#lookedFirst(now, outcome);
    else this.#looked(now, outcome);
    if (this.result?.ok) this.tookMs ??= now - this.#startedAt;
    return true;
  }

  /** Whether the device last confirmed the goal state before `time`. */
  isVerifiedBefore(time: Instant): boolean {
    return this.result?.ok === true && this.#verifiedAt !== undefined && this.#verifiedAt < time;
  }

  /** Polls the state again, and repeats the order if it has changed. */
  verifyAgain(now: Instant): void {
    this.result = undefined;
    this.#startVerifying(now);
    this.#run(now, "look");
    this.#polls = POLLS_PER_ORDER;
  }

  cancel(): void {
    if (this.result === undefined) this.#finish(false, "given up");
  }

  /** Lets the present order finish, but gives no other. */
  stopOrdering(): void {
    this.#mayOrder = false;
  }

  /** The device has accepted the order, or has reported its result. */
  get hasOrdered(): boolean {
    return this.#ordered || this.#verifiedAt !== undefined;
  }

  #firstStep(): Step {
    const canLook = proofOf(this.#use.device) !== "none";
    return canLook && this.#caller.readsStateFirst ? "first-look" : "order";
  }

  #lookedFirst(now: Instant, { ok, power, detail }: DeviceOutcome): void {
    if (!ok) this.#finish(false, detail);
    else if (power !== this.#goal) this.#begin(now, "order");
    else this.#finish(true, `verified ${power}`);
  }

  /** Runs the first call of a step. A fence agent has its full time for each. */
  #begin(now: Instant, what: Step): void {
    const [{ device }, action] = [this.#use, this.#actionOf(what)];
    const time = stepTimeout(device, action);
    this.#deadline = Math.min(this.#limit, now + (time ?? Number.POSITIVE_INFINITY));
    if (time !== undefined) this.#retryUntil = now + RETRY_PART * runTimeout(device, action);
    this.#run(now, what);
  }

  #run(now: Instant, what: Step): void {
    if (what === "order" && !this.#mayOrder) {
      this.cancel();
      return;
    }
    if (what === "order" && this.#isOutOfTurn(now)) {
      if (this.#ordered) this.#run(now, "look");
      else this.#finish(false, this.#lastDetail);
      return;
    }
    this.#hasTried ||= what === "order";
    this.#running = what;
    if (what === "order") this.#polls = 0;
    this.#runId = this.#caller.call(now, this.#use, this.#actionOf(what), this.#deadline);
  }

  #isOutOfTurn(now: Instant): boolean {
    const turn = this.#goal === "off" ? (this.#caller.nextTurn?.() ?? now) : now;
    return this.#hasTried ? turn > now : !Number.isFinite(turn);
  }

  #actionOf(what: Step): DeviceAction {
    if (what === "order") return this.#order;
    return (what === "check" && hostCheckAction(this.#use)) || "status";
  }

  #later(now: Instant, what: Step): void {
    this.#next = what;
    this.#wakeAt = now + PAUSE_MS;
  }

  #unverified(outcome: DeviceOutcome): string {
    if (this.#runsOnTarget()) return `done on ${this.#use.target}`;
    const isWait = this.#use.device.agent === "watchdog";
    return isWait ? outcome.detail : "not verified: the device reports no state";
  }

  /** Handles the host check, which says whether the device can switch the node, and by which plug. */
  #checked(now: Instant, outcome: DeviceOutcome): void {
    const check = hostCheckOf(this.#use.device);
    this.#lastDetail = outcome.detail;
    if (outcome.permanent === true) this.#finish(false, outcome.detail);
    else if (check === "list-if-known" && outcome.unsupported === true)
      this.#begin(now, this.#firstStep());
    else if (!outcome.ok) this.#retry(now, "check");
    else if (check === "status") this.#begin(now, this.#firstStep());
    else {
      const found = plugFor(this.#use, outcome.plugs ?? []);
      if ("detail" in found) {
        this.#finish(false, found.detail);
        return;
      }
      this.#use = { ...this.#use, ...found };
      this.#begin(now, this.#firstStep());
    }
  }

  #orderDone(now: Instant, outcome: DeviceOutcome): void {
    const proof = proofOf(this.#use.device);
    this.#lastDetail = outcome.detail;
    if (outcome.ok && !this.#ordered) this.#startVerifying(now);
    if (outcome.permanent === true) this.#finish(false, outcome.detail);
    else if (outcome.ok && (proof === "none" || this.#runsOnTarget()))
      this.#finish(true, this.#unverified(outcome));
    else if (outcome.ok || (proof === "state" && !this.#runsOnTarget())) this.#run(now, "look");
    else this.#retry(now);
  }

  /**
   * The target runs the order itself, and only its answer counts. The key of fence_scsi outlasts a reboot, so the
   * state is "on", but the node cannot fence others until it has run `on` again.
   */
  #runsOnTarget(): boolean {
    return this.#goal === "on" && isOnTarget(this.#use.device);
  }

  #looked(now: Instant, outcome: DeviceOutcome): void {
    if (outcome.power === this.#goal && (this.#ordered || outcome.isAmbiguous !== true)) {
      this.#verifiedAt = now;
      this.#finish(true, `verified ${this.#goal}`);
      return;
    }
    // As in Pacemaker, an agent without a status action is trusted when it reports success.
    if (outcome.unsupported === true) {
      if (this.#ordered) this.#finish(true, this.#unverified(outcome));
      else this.#retry(now);
      return;
    }
    if (outcome.permanent === true) {
      this.#finish(false, outcome.detail);
    } else if (outcome.power === undefined) {
      this.#failedPolls += 1;
      if (!this.#ordered) this.#retry(now);
      else if (this.#failedPolls <= retriesOf(this.#use.device)) this.#later(now, "look");
      else this.#finish(false, `the order was given but cannot be verified: ${outcome.detail}`);
    } else if (!this.#ordered) {
      this.#retry(now);
    } else if (now >= this.#verifyUntil) {
      this.#finish(false, `it accepted the order but still reports ${outcome.power}`);
    } else {
      this.#lastDetail = `it still reports ${outcome.power}`;
      this.#polls += 1;
      this.#later(now, this.#polls >= POLLS_PER_ORDER ? "order" : "look");
    }
  }

  #startVerifying(now: Instant): void {
    this.#ordered = true;
    const { device } = this.#use;
    const lag = verifyTimeout(device);
    this.#verifyUntil = now + (lag ?? Number.POSITIVE_INFINITY);
    const end = now + (lag ?? 0) + (stepTimeout(device, "status") ?? 0);
    this.#deadline = Math.min(this.#limit, Math.max(this.#deadline, end));
  }

  #retry(now: Instant, what: Step = "order"): void {
    if (this.#retriesLeft <= 0 || now >= this.#retryUntil) {
      this.#finish(false, this.#lastDetail);
      return;
    }
    this.#retriesLeft -= 1;
    this.#hasTried = true;
    this.#later(now, what);
  }

  #finish(ok: boolean, detail: string): void {
    if (this.#runId !== undefined) this.#caller.kill(this.#runId);
    this.#runId = undefined;
    this.#wakeAt = undefined;
    this.result = { ok, detail: this.#running === "check" ? detail : withPlug(detail, this.#use) };
  }
}
