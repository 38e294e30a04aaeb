import type { Machine } from "../core/machine.ts";
import { note } from "../core/note.ts";
import type { Random } from "../core/random.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { FencingSettings } from "../model/definition/definition.ts";
import type { FencingHold } from "../model/reports/status-codes.ts";
import { fencingHoldWords } from "../model/text/status-words.ts";
import { DeviceProbe } from "./device-probe.ts";
import { DeviceQueue, type Urgency } from "./device-queue.ts";
import type { DeviceCaller } from "./device-task.ts";
import { type DeviceUse, delayOf, levelsFor, powerLevels, unfencingLevels } from "./device-use.ts";
import { FenceJob, type JobEvent, type JobPorts } from "./fence-job.ts";
import { FenceLoopBreaker } from "./fence-loop-breaker.ts";
import type { DeviceOutcome, FencerInput, FencerOutput } from "./fence-types.ts";

export interface FencerOptions {
  readonly random: Random;
  /** Returns a reason not to fence the node now, such as that quorum needs its vote. */
  readonly guard?: (target: string) => string | undefined;
  readonly isMember?: (target: string) => boolean;
  /** Whether the device has reported that node as off while it ran. */
  readonly isDistrusted?: (use: DeviceUse) => boolean;
  /** See `DeviceCaller.nextTurn`. */
  readonly nextTurn?: (target: string) => Instant;
}

type FenceRequest = Extract<FencerInput, { kind: "fence" }>;
type Fenced = Extract<FencerOutput, { kind: "fenced" }>;
type Verdict = Pick<Fenced, "ok" | "detail" | "withdrawn" | "confirmedBy">;

/** Runs fencing jobs and device probes. Results of cancelled runs are ignored; run ids are never reused. */
export class Fencer implements Machine<FencerInput, FencerOutput> {
  readonly #options: FencerOptions;
  readonly #jobs = new Map<string, FenceJob>();
  readonly #probes = new Map<string, DeviceProbe>();
  readonly #breaker = new FenceLoopBreaker();
  readonly #queue = new DeviceQueue(
    (output) => this.#outputs.push(output),
    (runId) => {
      for (const probe of this.#probes.values()) probe.drop(runId);
    },
  );
  #settings: FencingSettings = { nodes: [], devices: [], topology: new Map() };
  #now: Instant = 0;
  #outputs: FencerOutput[] = [];

  constructor(options: FencerOptions) {
    this.#options = options;
  }

  /** Nodes that are being fenced now. */
  busy(): string[] {
    return [...this.#jobs.values()].filter((job) => job.isOpen).map((job) => job.settings.target);
  }

  /** Nodes whose power is being switched, off or on. */
  switching(): string[] {
    return [...this.#jobs].flatMap(([target, job]) => (job.isWaiting ? [] : target));
  }

  /** The holds of the fence-loop breaker, by node. */
  held(now: Instant): ReadonlyMap<string, FencingHold> {
    return this.#breaker.allHeld(now);
  }

  nextDeadline(): Instant | undefined {
    let next = Number.POSITIVE_INFINITY;
    for (const parts of [this.#jobs, this.#probes]) {
      for (const part of parts.values()) next = Math.min(next, part.nextDeadline() ?? next);
    }
    return Number.isFinite(next) ? next : undefined;
  }

  step(now: Instant, input: FencerInput): readonly FencerOutput[] {
    this.#outputs = [];
    this.#now = now;
    this.#take(now, input);
    this.#tick(now);
    return this.#outputs;
  }

  #take(now: Instant, input: FencerInput): void {
    switch (input.kind) {
      case "tick":
        return;
      case "configure":
        this.#settings = input.settings;
        this.#breaker.configure(input.loop);
        return;
      case "fence":
        this.#fence(now, input);
        return;
      case "probe":
        this.#probe(now, input);
        return;
      case "committed": {
        const job = this.#jobs.get(input.target);
        if (job !== undefined) this.#fromJob(now, job, job.committed(now));
        return;
      }
      case "watchdog-expired": {
        const job = this.#jobs.get(input.target);
        if (job !== undefined) this.#fromJob(now, job, job.skipToWatchdog(now));
        return;
      }
      case "challenged": {
        const job = this.#jobs.get(input.target);
        if (job !== undefined) this.#fromJob(now, job, job.challenged(now, input.isAlive));
        return;
      }
      case "skip-delay":
        this.#jobs.get(input.target)?.skipDelay(now);
        return;
      case "resume-reboot":
        if (!this.#jobs.has(input.target)) this.#resume(now, input.target, input.devices);
        return;
      case "device-done":
        this.#deviceDone(now, input.runId, input.outcome);
        return;
      case "confirm":
        this.#confirm(input.target, input.author);
        return;
      case "withdraw":
        this.#withdraw(now, input.target, input.why, input.begun === true);
        return;
      case "history":
        this.#breaker.clear();
        for (const { target, agoMs } of input.fencings) this.#breaker.add(target, now - agoMs);
        return;
      case "reset":
        this.#reset(now, input.keep ?? []);
    }
  }

  #reset(now: Instant, keep: readonly string[]): void {
    for (const job of this.#jobs.values()) {
      const { target, operation } = job.settings;
      // The node has taken the quorum with it.
      if (!this.#options.isMember?.(target)) this.#fromJob(now, job, job.challenged(now, false));
      job.stopPoweringOn();
      if (keep.includes(target) && operation !== "on" && !job.isWaiting) continue;
      // A job that only has to restore the power continues, since no other node would do that.
      if (job.isOpen) job.cancel();
      if (job.isOver) this.#jobs.delete(job.settings.target);
    }
    for (const probe of this.#probes.values()) probe.cancel();
    this.#probes.clear();
  }

  #tick(now: Instant): void {
    for (const name of [...this.#jobs.keys()].sort()) {
      const job = this.#jobs.get(name);
      if (job !== undefined && (job.nextDeadline() ?? Number.POSITIVE_INFINITY) <= now) {
        if (job.isWaiting) this.#begin(now, job);
        else this.#fromJob(now, job, job.tick(now));
      }
    }
    for (const [key, probe] of this.#probes) {
      if (probe.isOver || probe.expired(now)) this.#probeOver(key, probe);
    }
  }

  // --- Fencing.

  #fence(now: Instant, request: FenceRequest): void {
    const { target, key, operation } = request;
    const byHand = request.byHand === true;
    if (byHand) this.#breaker.forget(target);
    const running = this.#jobs.get(target);
    if (running !== undefined && this.#join(now, running, request)) return;
    running?.cancel();
    const levels = levelsOf(request)(this.#settings, target);
    const [first] = levels.flat();
    const isDelayed = operation !== "on" && !byHand && first !== undefined;
    const own = isDelayed ? delayOf(first, this.#options.random) : 0;
    const delayMs = byHand ? 0 : own + (request.delayMs ?? 0);
    const { timeoutMs, unfence = false } = request;
    const job = new FenceJob(
      { target, operation, levels, startedAt: now, delayMs, timeoutMs, byHand, unfence },
      this.#portsFor(target, false),
    );
    job.keys.push(key);
    this.#jobs.set(target, job);
    const wait = delayMs > 0 ? ` in ${Math.ceil(delayMs / 1_000)} s, unless it joins first` : "";
    const message = `${operation} of ${target}${wait}: ${request.reason}`;
    this.#outputs.push(note("warn", "fencing", message, { target, operation, delayMs }));
  }

  #resume(now: Instant, target: string, devices: readonly string[]): void {
    const all = powerLevels(this.#settings, target);
    const named = all.flat().filter(({ device }) => devices.includes(device.name));
    // A broken device may have been replaced under another name.
    const levels = named.length > 0 ? [named] : all.slice(0, 1);
    if (levels.length === 0) return;
    const rest = { startedAt: now, delayMs: 0, timeoutMs: 0, byHand: false, unfence: false };
    const job = new FenceJob(
      { target, operation: "on", levels, ...rest },
      this.#portsFor(target, true),
    );
    this.#jobs.set(target, job);
    this.#fromJob(now, job, job.resume(now));
  }

  /** A request for a fencing that is already under way shares its result. */
  #join(now: Instant, job: FenceJob, request: FenceRequest): boolean {
    const { target, operation } = job.settings;
    const isOn = request.operation === "on";
    const same =
      (operation === "on") === isOn && job.settings.unfence === (request.unfence === true);
    if (job.isOpen && operation === "on" && !isOn) {
      this.#drop(job);
      this.#answer(job, {
        ok: false,
        detail: `${request.operation} of ${target} was requested instead`,
      });
      return false;
    }
    if (job.isOpen && !same) {
      this.#refuse(request, `${operation} of ${target} is under way`);
      return true;
    }
    if (request.operation === "off") job.keepOff();
    const { heldOff } = job;
    if (!job.isOpen && heldOff?.kind !== "fenced") return false;
    if (request.byHand === true) job.hurry(now);
    if (job.isOpen) job.keys.push(request.key);
    else if (heldOff?.kind === "fenced") {
      this.#outputs.push({ ...heldOff, keys: [request.key], target, operation, durationMs: 0 });
    }
    return true;
  }

  #drop(job: FenceJob): void {
    job.cancel();
    this.#jobs.delete(job.settings.target);
  }

  #answer({ keys, settings }: FenceJob, result: Verdict): void {
    const { target, operation, startedAt } = settings;
    const durationMs = this.#now - startedAt;
    this.#outputs.push({ kind: "fenced", keys, target, operation, durationMs, ...result });
  }

  /** Evaluated after the delay, during which conditions may have changed. */
  #refusal(now: Instant, job: FenceJob): string | undefined {
    const { target, operation, levels } = job.settings;
    if (levels.flat().length === 0) {
      if (job.settings.unfence) return `no device unfences ${target} (provides: unfencing)`;
      const isKnown = levelsFor(this.#settings, target).length > 0;
      return operation === "on" && isKnown
        ? `no device gives ${target} power: it gets access when it joins`
        : `no fencing device is configured for ${target}`;
    }
    if (operation === "on" || job.byHand) return undefined;
    const hold = this.#breaker.held(target, now);
    return hold === undefined ? this.#options.guard?.(target) : fencingHoldWords(hold);
  }

  #begin(now: Instant, job: FenceJob): void {
    const refusal = this.#refusal(now, job);
    if (refusal === undefined) {
      this.#fromJob(now, job, job.tick(now));
      return;
    }
    const { target } = job.settings;
    this.#drop(job);
    const message = `${target} is not fenced: ${refusal}`;
    this.#outputs.push(note("error", "fencing-refused", message, { target }));
    this.#answer(job, { ok: false, detail: refusal });
  }

  #refuse(request: FenceRequest, detail: string): void {
    const { key, target, operation } = request;
    this.#outputs.push(
      note("error", "fencing-refused", `${target} is not fenced: ${detail}`, { target }),
      { kind: "fenced", keys: [key], target, operation, ok: false, detail, durationMs: 0 },
    );
  }

  #fromJob(now: Instant, job: FenceJob, events: readonly JobEvent[]): void {
    const { target, operation, startedAt } = job.settings;
    for (const event of events) {
      if (event.kind !== "fenced") this.#outputs.push({ ...event, target });
      if (event.kind === "challenge") continue;
      if (event.kind === "powered") {
        const message = event.ok ? `${target} has power again` : `${target} stays without power`;
        const level = event.ok ? "info" : "warn";
        this.#outputs.push(
          note(level, "power-on", event.detail ? `${message}: ${event.detail}` : message, {
            target,
          }),
        );
        continue;
      }
      if (event.ok && operation !== "on") this.#breaker.add(target, now);
      const durationMs = now - startedAt;
      this.#tell(target, operation, event.ok, event.detail, durationMs);
      this.#outputs.push({ ...event, keys: job.keys, target, operation, durationMs });
    }
    if (job.isOver && this.#jobs.get(target) === job) this.#jobs.delete(target);
  }

  #tell(target: string, operation: string, ok: boolean, detail: string, ms: Millis): void {
    const message = `${operation} of ${target} ${ok ? "succeeded" : "failed"}: ${detail}`;
    const event = ok ? "fenced" : "fencing-failed";
    this.#outputs.push(note(ok ? "warn" : "error", event, message, { target, ms: Math.round(ms) }));
  }

  #withdraw(now: Instant, target: string, detail: string, begun: boolean): void {
    const job = this.#jobs.get(target);
    job?.stopPoweringOn();
    if (job === undefined || !job.isOpen) return;
    const { operation } = job.settings;
    if (!job.isWaiting && (!begun || job.byHand || operation === "on")) return;
    if (job.isWaiting) job.cancel();
    else this.#fromJob(now, job, job.giveUp(now));
    if (job.isOver) this.#jobs.delete(target);
    this.#outputs.push(note("info", "fencing-withdrawn", detail, { target }));
    this.#answer(job, { ok: false, withdrawn: true, detail });
  }

  #confirm(target: string, author: string): void {
    this.#breaker.forget(target);
    const job = this.#jobs.get(target);
    if (job === undefined) return;
    const { isOpen } = job;
    this.#drop(job);
    if (!isOpen) return;
    const detail = `${author} confirmed that it is off`;
    this.#answer(job, { ok: true, confirmedBy: author, detail });
  }

  // --- Probing.

  #probe(now: Instant, request: Extract<FencerInput, { kind: "probe" }>): void {
    const until = now + request.timeoutMs;
    const caller = this.#callerFor(request.devices === undefined ? "ask" : "check", request.via);
    const levels = levelsFor(this.#settings, request.target);
    const probe = new DeviceProbe(request, levels, until, now, caller);
    this.#probes.set(request.key, probe);
    if (probe.isOver) this.#probeOver(request.key, probe);
  }

  #probeOver(key: string, probe: DeviceProbe): void {
    this.#probes.delete(key);
    this.#outputs.push({ kind: "probed", key, target: probe.target, answers: probe.answers() });
  }

  #deviceDone(now: Instant, runId: number, outcome: DeviceOutcome): void {
    this.#queue.done(now, runId);
    for (const job of this.#jobs.values()) {
      const events = job.done(now, runId, outcome);
      if (events === undefined) continue;
      this.#fromJob(now, job, events);
      return;
    }
    for (const [key, probe] of this.#probes) {
      if (!probe.done(now, runId, outcome)) continue;
      if (probe.isOver) this.#probeOver(key, probe);
      return;
    }
  }

  #portsFor(target: string, isResumed: boolean): JobPorts {
    const { isMember, isDistrusted, nextTurn } = this.#options;
    return {
      ...this.#callerFor("fence"),
      isMember: () => isMember?.(target) === true,
      isDistrusted: (use) => isDistrusted?.(use) === true,
      nextTurn: () => nextTurn?.(target) ?? this.#now,
      readsStateFirst: isResumed,
    };
  }

  #callerFor(urgency: Urgency, via?: string): DeviceCaller {
    return {
      call: (now, use, action, latest) =>
        this.#queue.call(now, use, action, latest, { urgency, via }),
      kill: (runId) => this.#queue.kill(this.#now, runId),
    };
  }
}

function levelsOf({ operation, unfence }: FenceRequest): typeof levelsFor {
  if (operation !== "on") return levelsFor;
  return unfence === true ? unfencingLevels : powerLevels;
}
