import type { Instant } from "../core/units.ts";
import { hostCheckOf } from "../model/definition/device-targets.ts";
import { flawedDevice, flawText } from "../model/definition/stock-fence-agents.ts";
import type { DeviceCaller } from "./device-task.ts";
import {
  type DeviceUse,
  hostCheckAction,
  isRunnable,
  proofOf,
  queryTime,
  withPlug,
} from "./device-use.ts";
import type { DeviceOutcome, ProbeAnswer } from "./fence-types.ts";
import { plugFor } from "./plug-list.ts";

/** Asks all devices of a node for its power state at once; switches nothing. */
export class DeviceProbe {
  readonly target: string;
  readonly #until: Instant;
  readonly #caller: DeviceCaller;
  readonly #order: string[] = [];
  readonly #waiting = new Map<number, { readonly use: DeviceUse; readonly lists: boolean }>();
  readonly #answers = new Map<string, ProbeAnswer>();

  constructor(
    { target, devices }: { readonly target: string; readonly devices?: readonly string[] },
    levels: readonly (readonly DeviceUse[])[],
    until: Instant,
    now: Instant,
    caller: DeviceCaller,
  ) {
    this.target = target;
    this.#caller = caller;
    const flawed = levels.map((level) => flawedDevice(level.map(({ device }) => device)));
    const uses = new Map(levels.flat().map((use) => [use.device.name, use]));
    const asked = [...uses.values()].filter(({ device }) => devices?.includes(device.name) ?? true);
    this.#until = Math.max(until, ...asked.map(({ device }) => now + queryTime(device)));
    for (const use of asked) {
      const device = use.device.name;
      this.#order.push(device);
      if (flawed.includes(use.device) || !isRunnable(use.device)) {
        this.#answers.set(device, { device, ok: false, detail: flawText(use.device) });
      } else if (use.problem !== undefined) {
        this.#answers.set(device, { device, ok: false, detail: use.problem });
      } else if (proofOf(use.device) === "none") {
        const detail = withPlug("it cannot tell whether a node has power", use);
        this.#answers.set(device, { device, ok: true, detail });
      } else this.#ask(now, use, hostCheckAction(use) === "list");
    }
  }

  get isOver(): boolean {
    return this.#waiting.size === 0;
  }

  nextDeadline(): Instant | undefined {
    return this.isOver ? undefined : this.#until;
  }

  done(now: Instant, runId: number, outcome: DeviceOutcome): boolean {
    const asked = this.#waiting.get(runId);
    if (asked === undefined) return false;
    this.#waiting.delete(runId);
    const { use, lists } = asked;
    const device = use.device.name;
    if (lists && outcome.unsupported === true && hostCheckOf(use.device) !== "list") {
      this.#ask(now, use, false);
    } else if (lists && outcome.ok) {
      const found = plugFor(use, outcome.plugs ?? []);
      if ("plug" in found) this.#ask(now, { ...use, ...found }, false);
      else this.#answers.set(device, { device, ok: false, ...found });
    } else {
      const detail = lists ? outcome.detail : withPlug(outcome.detail, use);
      this.#answers.set(device, { device, ...outcome, detail });
    }
    return true;
  }

  /** Drops a call that a fencing preempted. It counts as neither an answer nor a failure. */
  drop(runId: number): void {
    this.#waiting.delete(runId);
  }

  #ask(now: Instant, use: DeviceUse, lists: boolean): void {
    const runId = this.#caller.call(now, use, lists ? "list" : "status", this.#until);
    this.#waiting.set(runId, { use, lists });
  }

  /** After the deadline, fails the devices that have not answered. */
  expired(now: Instant): boolean {
    if (this.isOver || now < this.#until) return false;
    for (const [runId, { use }] of this.#waiting) {
      const device = use.device.name;
      this.#caller.kill(runId);
      this.#answers.set(device, { device, ok: false, detail: "it did not answer in time" });
    }
    this.#waiting.clear();
    return true;
  }

  cancel(): void {
    for (const runId of this.#waiting.keys()) this.#caller.kill(runId);
    this.#waiting.clear();
  }

  answers(): ProbeAnswer[] {
    return this.#order.flatMap((device) => this.#answers.get(device) ?? []);
  }
}
