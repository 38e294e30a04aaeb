import type { Instant } from "../core/units.ts";
import { actionLimit, type DeviceUse, isOnTarget, namesOf, runTimeout } from "./device-use.ts";
import type { DeviceAction, DeviceCommand, FencerOutput } from "./fence-types.ts";

/** The priority of a call, highest first: fencing, a status query, a routine check. */
export type Urgency = "fence" | "ask" | "check";

interface Call {
  readonly runId: number;
  readonly use: DeviceUse;
  readonly action: DeviceAction;
  readonly latest: Instant;
  readonly urgency: Urgency;
  readonly via?: string | undefined;
}

const RANK: Readonly<Record<Urgency, number>> = { fence: 0, ask: 1, check: 2 };

/**
 * Limits the concurrent calls of each device to its `action-limit` (Pacemaker's pcmk_action_limit),
 * since many controllers allow only one session. Other calls wait in order of urgency, and fencing
 * preempts a routine check. Run ids are never reused.
 */
export class DeviceQueue {
  readonly #emit: (output: FencerOutput) => void;
  readonly #running = new Map<number, Call>();
  readonly #onDisplaced: (runId: number) => void;
  #waiting: Call[] = [];
  #count = 0;

  constructor(emit: (output: FencerOutput) => void, onDisplaced: (runId: number) => void) {
    this.#emit = emit;
    this.#onDisplaced = onDisplaced;
  }

  /** Queues a call, and returns the run id that its result will carry. */
  call(
    now: Instant,
    use: DeviceUse,
    action: DeviceAction,
    latest: Instant,
    { urgency, via }: Pick<Call, "urgency" | "via">,
  ): number {
    this.#count += 1;
    const call = { runId: this.#count, use, action, latest, urgency, via };
    this.#waiting.push(call);
    this.#waiting.sort((a, b) => RANK[a.urgency] - RANK[b.urgency] || a.runId - b.runId);
    if (!this.#isFree(use)) this.#displaceCheck(now, call);
    this.#startNext(now);
    return call.runId;
  }

  /** Cancels a queued or running call. */
  kill(now: Instant, runId: number): void {
    this.#waiting = this.#waiting.filter((call) => call.runId !== runId);
    if (this.#running.delete(runId)) this.#emit({ kind: "kill-device", runId });
    this.#startNext(now);
  }

  /** Frees the slot of a finished call. */
  done(now: Instant, runId: number): void {
    this.#running.delete(runId);
    this.#startNext(now);
  }

  #isFree(use: DeviceUse): boolean {
    const limit = actionLimit(use.device);
    if (limit < 0) return true;
    const busy = [...this.#running.values()].filter((each) => isSameDevice(each.use, use));
    return busy.length < limit;
  }

  #displaceCheck(now: Instant, call: Call): void {
    const running = [...this.#running.values()];
    const check = running.find((each) => preempts(call, each) && isSameDevice(each.use, call.use));
    if (check === undefined) return;
    this.kill(now, check.runId);
    this.#onDisplaced(check.runId);
  }

  #startNext(now: Instant): void {
    for (const call of [...this.#waiting]) {
      if (!this.#isFree(call.use)) continue;
      this.#waiting = this.#waiting.filter((each) => each !== call);
      this.#running.set(call.runId, call);
      const { via } = call;
      this.#emit({ kind: "run-device", command: commandOf(call, now), ...(via && { via }) });
    }
  }
}

/** The check of one node's access may hang while other nodes reach the device, so it yields to all other calls. */
function preempts(call: Call, running: Call): boolean {
  if (running.urgency !== "check") return false;
  if (running.via === undefined) return call.urgency === "fence";
  return call.urgency !== "check" || call.via === undefined;
}

function isSameDevice(a: DeviceUse, b: DeviceUse): boolean {
  return a.device.name === b.device.name;
}

function commandOf({ runId, use, action, latest }: Call, now: Instant): DeviceCommand {
  const { device, target, plug } = use;
  return {
    runId,
    device: device.name,
    agent: device.agent,
    action,
    target,
    plug: plug ?? target,
    params: Object.fromEntries(device.params),
    ...namesOf(device, action),
    ...(action === "on" && isOnTarget(device) ? { onTarget: true as const } : {}),
    timeoutMs: Math.max(1, Math.min(runTimeout(device, action), latest - now)),
  };
}
