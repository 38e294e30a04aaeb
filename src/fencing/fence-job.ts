import { earliest } from "../core/timers.ts";
import type { Instant, Millis } from "../core/units.ts";
import { flawedDevice, flawText } from "../model/definition/stock-fence-agents.ts";
import { type DeviceCaller, DeviceTask } from "./device-task.ts";
import {
  type DeviceUse,
  isHeuristic,
  proofOf,
  staysOff,
  switchesPower,
  timeNeeded,
} from "./device-use.ts";
import type { DeviceOutcome, FenceOperation, PowerState } from "./fence-types.ts";

/** A reboot restores the power after this time, even if the result has not been committed. */
const COMMIT_WAIT_MS: Millis = 10_000;

/** A power supply is verified again if the last one of its level took this much longer. */
const STALE_MS: Millis = 2_000;

/** The timeout for restoring the power after a successful fencing. */
const POWER_ON_MS: Millis = 60_000;

export interface JobSettings {
  readonly target: string;
  readonly operation: FenceOperation;
  readonly levels: readonly (readonly DeviceUse[])[];
  readonly startedAt: Instant;
  /** Delays that come first; they are not part of the time budget. */
  readonly delayMs: Millis;
  /** The timeout for all levels. It is extended if devices are configured to need longer. */
  readonly timeoutMs: Millis;
  readonly byHand: boolean;
  /** `on` unfences the node instead of restoring its power. */
  readonly unfence: boolean;
}

export interface JobPorts extends DeviceCaller {
  isMember(): boolean;
  isDistrusted(use: DeviceUse): boolean;
}

/** An event that a job reports to the fencer. */
export type JobEvent =
  | {
      readonly kind: "fenced";
      readonly ok: boolean;
      readonly device?: string;
      readonly powerOn?: readonly string[];
      readonly deviceMs?: Readonly<Record<string, Millis>>;
      detail: string;
    }
  | { readonly kind: "challenge"; readonly devices: readonly string[] }
  | { readonly kind: "powered"; readonly ok: boolean; readonly detail: string };

/**
 * Fences one node, trying each level until one succeeds.
 *
 * All devices of a level are switched off in parallel, and all must be verified before any is
 * switched on. Otherwise a node with two power supplies might never lose power. If one device was
 * slow, the others are verified again, since they may have been switched on meanwhile. A level
 * fails if the node still answers after its power was verified off.
 *
 * A node is fenced once it is off. Restoring the power is not part of the result. It waits until
 * the result is committed, so that the booting node is not mistaken for the fenced incarnation.
 */
export class FenceJob {
  readonly settings: JobSettings;
  readonly keys: string[] = [];
  readonly #io: JobPorts;
  #deadline: Instant;
  readonly #problems: string[] = [];
  #phase: "delay" | "work" | "challenge" | "hold" | "power-on" | "over" = "delay";
  #level = -1;
  /** Set while the next level waits for this node's turn. */
  #pausedAt: Instant | undefined;
  #hasVerifiedAgain = false;
  #tasks: DeviceTask[] = [];
  /** The power devices that have switched the node off, including those of levels that failed. */
  readonly #switched = new Map<string, DeviceUse>();
  /** The devices that wait for the heuristics of their level to succeed. */
  #after: {
    readonly level: readonly DeviceUse[];
    readonly goal: PowerState;
    readonly until: Instant;
  };
  #wakeAt: Instant;
  #power: boolean;
  #committed = false;
  #byHand: boolean;
  #result: JobEvent | undefined;

  constructor(settings: JobSettings, io: JobPorts) {
    this.settings = settings;
    this.#io = io;
    this.#wakeAt = settings.startedAt + settings.delayMs;
    this.#deadline = this.#wakeAt + sum(this.#slots());
    this.#power = settings.operation === "reboot";
    this.#byHand = settings.byHand;
    this.#after = { level: [], goal: "off", until: this.#deadline };
  }

  /** The fencing has neither succeeded nor failed yet. */
  get isOpen(): boolean {
    return this.#phase === "delay" || this.#phase === "work" || this.#phase === "challenge";
  }
  get isOver(): boolean {
    return this.#phase === "over";
  }
  /** The result, while the fenced node waits for its power to be restored. */
  get heldOff(): JobEvent | undefined {
    return this.#phase === "hold" ? this.#result : undefined;
  }

  nextDeadline(): Instant | undefined {
    if (this.#phase === "delay" || this.#phase === "hold") return this.#wakeAt;
    if (this.#isPaused) return this.#wakeAt;
    return earliest(this.#tasks.map((task) => task.nextDeadline()));
  }

  /** An operator requested the fencing, initially or later. */
  get byHand(): boolean {
    return this.#byHand;
  }

  /** Turns the job into an operator's request, which skips delays and the limits on automatic fencing. */
  hurry(now: Instant): void {
    this.#byHand = true;
    this.skipDelay(now);
  }

  skipDelay(now: Instant): void {
    if (this.#phase === "delay") this.#deadline -= Math.max(0, this.#wakeAt - now);
    if (this.#phase === "delay" || this.#isPaused) this.#wakeAt = now;
  }

  get #isPaused(): boolean {
    return this.#phase === "work" && this.#pausedAt !== undefined;
  }

  /** Nothing was switched yet. */
  get isWaiting(): boolean {
    return this.#phase === "delay";
  }

  /** Turns a reboot into `off`. */
  keepOff(): void {
    this.#power = false;
    if (this.#phase === "hold") this.#phase = "over";
  }

  /** Runs only the second half of a reboot, with the devices of all levels. */
  resume(now: Instant): JobEvent[] {
    for (const use of this.settings.levels.flat()) this.#switched.set(use.device.name, use);
    return this.#powerOn(now);
  }

  /** The node is back, or another DC decides now: `on` is not repeated. */
  stopPoweringOn(): void {
    if (this.#phase === "power-on") for (const task of this.#tasks) task.stopOrdering();
  }

  challenged(now: Instant, isAlive: boolean): JobEvent[] {
    if (this.#phase !== "challenge") return [];
    if (!isAlive) return this.#succeed(now);
    this.#phase = "work";
    const devices = this.#verifiedPower().join(" + ");
    this.#problems.push(`${devices}: it reports off, but ${this.settings.target} still answers`);
    return this.#nextLevel(now);
  }

  #verifiedPower(): string[] {
    const verified = this.#tasks.filter((task) => task.isVerifiedBefore(Number.POSITIVE_INFINITY));
    return verified.flatMap(({ use: { device } }) => (switchesPower(device) ? device.name : []));
  }

  tick(now: Instant): JobEvent[] {
    if (this.#phase === "delay" && now >= this.#wakeAt) {
      this.#phase = "work";
      return this.#nextLevel(now);
    }
    if (this.#phase === "hold" && now >= this.#wakeAt) return this.#powerOn(now);
    if (this.#isPaused) return this.#nextLevelInTurn(now);
    for (const task of this.#tasks) task.tick(now);
    return this.#judge(now);
  }

  done(now: Instant, runId: number, outcome: DeviceOutcome): JobEvent[] | undefined {
    const task = this.#tasks.find((each) => each.done(now, runId, outcome));
    return task === undefined ? undefined : this.#judge(now);
  }

  committed(now: Instant): JobEvent[] {
    this.#committed = true;
    return this.#phase === "hold" ? this.#powerOn(now) : [];
  }

  /** Abandons a fencing whose target incarnation has ended, and restores the power that it cut. */
  giveUp(now: Instant): JobEvent[] {
    for (const task of this.#tasks) task.cancel();
    const level = this.settings.levels[this.#level] ?? [];
    this.#phase = "power-on";
    const switched = level.filter((use) => !staysOff(use.device));
    this.#begin(now, switched, "on", now + POWER_ON_MS);
    return this.#judge(now);
  }

  skipToWatchdog(now: Instant): JobEvent[] {
    const at = this.settings.levels.findIndex(([use]) => use?.device.agent === "watchdog");
    if (this.#phase !== "work" || this.#byHand || at <= this.#level) return [];
    for (const task of this.#tasks) task.cancel();
    this.#level = at - 1;
    return this.#judge(now);
  }

  cancel(): void {
    for (const task of this.#tasks) task.cancel();
    this.#tasks = [];
    this.#phase = "over";
  }

  /** The wait for the turn is not part of the time budget. */
  #nextLevelInTurn(now: Instant): JobEvent[] {
    const { levels, operation } = this.settings;
    const hasMore = operation !== "on" && this.#level + 1 < levels.length;
    const turn = hasMore ? (this.#io.nextTurn?.() ?? now) : now;
    this.#deadline += now - (this.#pausedAt ?? now);
    if (!Number.isFinite(turn)) this.#level = levels.length;
    this.#pausedAt = Number.isFinite(turn) && turn > now ? now : undefined;
    if (this.#pausedAt === undefined) return this.#nextLevel(now);
    this.#wakeAt = turn;
    return [];
  }

  #nextLevel(now: Instant): JobEvent[] {
    this.#level += 1;
    this.#hasVerifiedAgain = false;
    const { levels, operation } = this.settings;
    const level = levels[this.#level];
    if (level === undefined || now >= this.#deadline) {
      this.#phase = "over";
      this.#tasks = [];
      return [{ kind: "fenced", ok: false, detail: this.#problems.join("; ") }];
    }
    if (level.length === 0) return this.#nextLevel(now);
    const refusal = operation === "on" ? undefined : this.#refusal(level);
    if (refusal !== undefined) {
      this.#problems.push(refusal);
      return this.#nextLevel(now);
    }
    // Divide the remaining time, so that an unresponsive device cannot use up that of later levels.
    const slots = this.#slots().slice(this.#level);
    const share = ((this.#deadline - now) * (slots[0] ?? 0)) / sum(slots);
    const goal = operation === "on" ? "on" : "off";
    const [first, rest] = inTurn(level);
    this.#begin(now, first, goal, now + share);
    this.#after = { level: rest, goal, until: now + share };
    return this.#judge(now);
  }

  /** Why a level cannot fence. None of its devices gets an order: it might hit another machine. */
  #refusal(level: readonly DeviceUse[]): string | undefined {
    const flawed = flawedDevice(level.map(({ device }) => device));
    if (flawed !== undefined) return `${flawed.name}: ${flawText(flawed)}`;
    const unclear = level.find(({ problem }) => problem !== undefined);
    if (unclear !== undefined) return `${unclear.device.name}: ${unclear.problem}`;
    const use = level.find(
      (each) => proofOf(each.device) !== "none" && this.#io.isDistrusted(each),
    );
    return (
      use && `${use.device.name}: not trusted until it reports "on" while ${use.target} is online`
    );
  }

  /** The time of each level: an equal part, or what its devices need if that is more. */
  #slots(): Millis[] {
    const { levels, timeoutMs, operation } = this.settings;
    const goal = operation === "on" ? "on" : "off";
    return levels.map((level) => Math.max(timeoutMs / levels.length, longest(level, goal)));
  }

  #begin(now: Instant, level: readonly DeviceUse[], goal: PowerState, until: Instant): void {
    this.#tasks = level.map((use) => new DeviceTask(use, goal, until, now, this.#io));
  }

  #judge(now: Instant): JobEvent[] {
    if (this.#phase !== "work" && this.#phase !== "power-on") return [];
    const failed = this.#tasks.filter((task) => task.result?.ok === false);
    const isRunning = this.#tasks.some((task) => task.result === undefined);
    if (this.#phase === "power-on") {
      // One supply that fails must not keep the other off.
      if (isRunning) return [];
      return this.#over(failed.length === 0, resultsOf(failed.length === 0 ? this.#tasks : failed));
    }
    if (failed.length > 0) {
      this.#problems.push(resultsOf(failed));
      this.#noteSwitched();
      for (const task of this.#tasks) task.cancel();
      this.#tasks = [];
      return this.#nextLevelInTurn(now);
    }
    if (isRunning) return [];
    const { level, goal, until } = this.#after;
    if (level.length > 0) {
      this.#after = { level: [], goal, until };
      this.#begin(now, level, goal, until);
      return this.#judge(now);
    }
    if (this.#verifyAgain(now)) return [];
    const devices = this.#verifiedPower();
    if (goal === "on" || devices.length === 0 || !this.#io.isMember()) return this.#succeed(now);
    this.#phase = "challenge";
    return [{ kind: "challenge", devices }];
  }

  #noteSwitched(): void {
    for (const { use, hasOrdered } of this.#tasks) {
      const { device } = use;
      if (hasOrdered && switchesPower(device) && !staysOff(device))
        this.#switched.set(device.name, use);
    }
  }

  /** Verifies stale results again, at most once per level. Returns true if it began to do so. */
  #verifyAgain(now: Instant): boolean {
    if (this.#hasVerifiedAgain || this.settings.operation === "on") return false;
    const stale = this.#tasks.filter((task) => task.isVerifiedBefore(now - STALE_MS));
    for (const task of stale) task.verifyAgain(now);
    this.#hasVerifiedAgain = stale.length > 0;
    return this.#hasVerifiedAgain;
  }

  #succeed(now: Instant): JobEvent[] {
    const device = this.#tasks.map((task) => task.use.device.name).join(" + ");
    const before = this.#problems.length === 0 ? "" : ` (before: ${this.#problems.join("; ")})`;
    const detail = `${resultsOf(this.#tasks)}${before}`;
    this.#noteSwitched();
    this.#power &&= !this.#tasks.some(
      ({ use }) => staysOff(use.device) && use.device.agent !== "watchdog",
    );
    this.#power &&= this.#switched.size > 0;
    const powerOn = this.#power ? { powerOn: [...this.#switched.keys()] } : {};
    const deviceMs = Object.fromEntries(
      this.#tasks.map((task) => [task.use.device.name, task.tookMs ?? 0]),
    );
    const event: JobEvent = { kind: "fenced", ok: true, device, deviceMs, detail, ...powerOn };
    this.#result = event;
    this.#phase = this.#power ? "hold" : "over";
    this.#wakeAt = now + COMMIT_WAIT_MS;
    return this.#power && this.#committed ? [event, ...this.#powerOn(now)] : [event];
  }

  #powerOn(now: Instant): JobEvent[] {
    this.#phase = "power-on";
    const powers = [...this.#switched.values()];
    this.#begin(now, powers, "on", now + Math.max(POWER_ON_MS, longest(powers, "on")));
    return this.#judge(now);
  }

  #over(ok: boolean, detail: string): JobEvent[] {
    this.#phase = "over";
    return [{ kind: "powered", ok, detail }];
  }
}

function resultsOf(tasks: readonly DeviceTask[]): string {
  return tasks.map((task) => `${task.use.device.name}: ${task.result?.detail}`).join("; ");
}

/** The devices of a level work at the same time, after its heuristics. */
function longest(level: readonly DeviceUse[], goal: PowerState): Millis {
  return sum(
    inTurn(level).map((uses) => Math.max(0, ...uses.map(({ device }) => timeNeeded(device, goal)))),
  );
}

function sum(times: readonly Millis[]): Millis {
  return times.reduce((total, each) => total + each, 0);
}

/** Splits a level into the heuristics, which run first, and the other devices. */
function inTurn(level: readonly DeviceUse[]): [DeviceUse[], DeviceUse[]] {
  const asked = level.filter(({ device }) => isHeuristic(device));
  const rest = level.filter(({ device }) => !isHeuristic(device));
  return asked.length > 0 && rest.length > 0 ? [asked, rest] : [[...level], []];
}
