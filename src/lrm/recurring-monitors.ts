import type { Instant, Millis } from "../core/units.ts";
import { isActiveCode, isDegradedCode, OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LocalInput } from "./local-events.ts";
import { type AgentRun, type LocalInstance, monitorLabel } from "./local-instance.ts";
import type { LocalRecords } from "./local-records.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { hasFailed } from "./operation-history.ts";
import { CANCELLED, type OperationReplies } from "./operation-replies.ts";

/** The delay before repeating a monitor whose result did not count. */
const REPEAT_DELAY_MS: Millis = 1_000;

/** Why a failed run may say nothing about its resource. */
export type Doubt =
  /** The run may only have seen the stop of another resource with the same address or parameters. */
  | "shared"
  /** Its disk has suspended I/O. The stop of a recovery would hang too, and get the node fenced. */
  | "suspended"
  /** An address is missing. The node restores it, but may notice the loss later than the monitor. */
  | "address";

/** Schedules and cancels recurring operations, and decides which results are reported. */
export class RecurringMonitors {
  readonly #records: LocalRecords;
  readonly #answers: OperationReplies;

  constructor(records: LocalRecords, answers: OperationReplies) {
    this.#records = records;
    this.#answers = answers;
  }

  add(now: Instant, instance: LocalInstance, request: OperationRequest, callId: number): void {
    const label = monitorLabel(request.operation, request.intervalMs);
    const earlier = instance.monitors.get(label);
    if (earlier !== undefined && earlier.last === undefined) {
      this.#answers.refuse(earlier.request, "superseded", "the same operation was requested again");
    }
    const nextAt = now + request.startDelayMs;
    instance.monitors.set(label, { request, callId, nextAt, last: undefined });
    this.#records.markChanged();
  }

  cancel(
    instance: LocalInstance | undefined,
    input: Extract<LocalInput, { kind: "cancel" }>,
    term: number,
  ): void {
    const { resource, operation, intervalMs } = input;
    if (instance !== undefined) this.end(instance, monitorLabel(operation, intervalMs));
    this.#records.removeRecurring(resource, operation, intervalMs);
    this.#answers.management(input, operation, input.term ?? term, CANCELLED);
  }

  endAll(instance: LocalInstance): void {
    for (const label of [...instance.monitors.keys()].sort()) this.end(instance, label);
  }

  end(instance: LocalInstance, label: string): void {
    const monitor = instance.monitors.get(label);
    if (monitor === undefined) return;
    instance.monitors.delete(label);
    const { resource, operation, intervalMs } = monitor.request;
    this.#records.removeRecurring(resource, operation, intervalMs);
    if (monitor.last === undefined) this.#answers.cancelled(monitor.request);
  }

  /** Reruns the monitors that last found the instance degraded. */
  recheckDegraded(now: Instant, instance: LocalInstance): void {
    for (const monitor of instance.monitors.values()) {
      if (monitor.last?.rc === OCF.degraded) monitor.nextAt = now;
    }
  }

  /** Reruns the monitors that last found the instance active, including one that is running now. */
  recheckActive(now: Instant, instance: LocalInstance): void {
    for (const monitor of instance.monitors.values()) {
      // The event dates the failure better than the last good run.
      if (monitor.healthyAt !== undefined) monitor.healthyAt = now;
      if (instance.run?.monitor === monitor) monitor.isOutdated = true;
      else if (monitor.last !== undefined && isActiveCode(monitor.last.rc)) monitor.nextAt = now;
    }
  }

  /** Injects a failure into the most frequent monitor; returns false if there is none. */
  fail(now: Instant, instance: LocalInstance, outcome: RecordedOutcome): boolean {
    const all = [...instance.monitors].sort(([a], [b]) => (a < b ? -1 : 1));
    const [found] = all.sort(([, a], [, b]) => a.request.intervalMs - b.request.intervalMs);
    if (found === undefined) return false;
    const [label, monitor] = found;
    const { request, callId } = monitor;
    const last = { rc: outcome.rc, status: outcome.status };
    // Replace the object, so that a run in progress cannot overwrite the failure.
    instance.monitors.set(label, { ...monitor, last, nextAt: now + request.intervalMs });
    const run = { request, callId, startedAt: this.#records.wallSeconds() };
    this.#answers.reply(request, this.#records.recordEnd(run, outcome, true));
    return true;
  }

  /** False if the result does not count, and the operation runs again. */
  finish(
    now: Instant,
    instance: LocalInstance,
    run: AgentRun,
    outcome: RecordedOutcome,
    doubtOf: () => Doubt | undefined,
  ): boolean {
    const { request, monitor } = run;
    const label = monitorLabel(request.operation, request.intervalMs);
    // It was cancelled or replaced while its agent ran.
    if (monitor === undefined || instance.monitors.get(label) !== monitor) return true;
    if (instance.isRestoring()) {
      // The missing address is about to be restored.
      monitor.nextAt = now;
      return false;
    }
    const doubt = hasFailed(request, outcome) ? doubtOf() : undefined;
    // The DC awaits the result of a first run.
    if (doubt === "suspended" && monitor.last !== undefined) {
      monitor.nextAt = now + request.intervalMs;
      return false;
    }
    const isRepeated = doubt === "shared" || (doubt === "address" && monitor.hasMissed !== true);
    monitor.hasMissed = doubt === "address";
    if (isRepeated) {
      monitor.nextAt =
        now +
        (doubt === "shared" ? Math.min(request.intervalMs, REPEAT_DELAY_MS) : REPEAT_DELAY_MS);
      return false;
    }
    const { last, healthyAt } = monitor;
    const isDown = hasFailed(request, outcome) && !isDegradedCode(outcome.rc);
    monitor.healthyAt = isDown ? undefined : monitor.nextAt;
    const same = last?.rc === outcome.rc && last.status === outcome.status;
    monitor.last = { rc: outcome.rc, status: outcome.status };
    monitor.nextAt =
      monitor.isOutdated && isActiveCode(outcome.rc) ? now : now + request.intervalMs;
    monitor.isOutdated = false;
    if (same && !hasFailed(request, outcome)) return true;
    const record = this.#records.recordEnd(run, outcome, !same);
    const unnoticedMs = isDown && healthyAt !== undefined ? Math.round(now - healthyAt) : undefined;
    this.#answers.reply(request, record, unnoticedMs);
    return true;
  }
}
