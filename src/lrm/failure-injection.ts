import type { Instant } from "../core/units.ts";
import { EXECUTION, OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { ActiveResources } from "./active-resources.ts";
import { ownRequest } from "./as-started.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalInput } from "./local-events.ts";
import type { LocalRecords } from "./local-records.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { DONE, type OperationReplies } from "./operation-replies.ts";
import type { RecurringMonitors } from "./recurring-monitors.ts";
import type { StepOutputs } from "./step-outputs.ts";

const NOT_ACTIVE: RecordedOutcome = {
  rc: OCF.notRunning,
  status: EXECUTION.done,
  exitReason: "it is not active there, or is being started or stopped",
};

interface Parts {
  readonly active: ActiveResources;
  readonly instances: InstanceTable;
  readonly monitors: RecurringMonitors;
  readonly records: LocalRecords;
  readonly answers: OperationReplies;
  readonly outputs: StepOutputs;
}

/**
 * Marks an active resource as failed without running its agent. The failure is attributed to the
 * most frequent monitor, whose `on-fail` then applies. Without a monitor it is recorded as
 * `asyncmon`, which `crm_resource --fail` always uses (fail_lrm_resource in Pacemaker's
 * daemons/controld/controld_execd.c).
 */
export class FailureInjection {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** If the input has a key, it is answered after the failure has been reported. */
  fail(
    input: Extract<LocalInput, { kind: "fail" }>,
    now: Instant,
    term: number,
    callId: number,
  ): void {
    const { resource, reason } = input;
    const { answers, outputs } = this.#parts;
    const done = this.#fail(resource, reason, now, { term, callId });
    if (done) outputs.note("warn", "failure-injected", `${resource} counts as failed: ${reason}`);
    answers.management(input, "fail", input.term ?? term, done ? DONE : NOT_ACTIVE);
  }

  #fail(
    resource: string,
    exitReason: string,
    now: Instant,
    { term, callId }: { readonly term: number; readonly callId: number },
  ): boolean {
    const { active, instances, monitors, records, answers } = this.#parts;
    const started = active.requestOf(resource);
    const instance = instances.find(resource);
    if (started === undefined || instance?.isChanging() === true) return false;
    const outcome = { rc: OCF.genericError, status: EXECUTION.done, exitReason };
    if (instance !== undefined && monitors.fail(now, instance, outcome)) return true;
    const request: OperationRequest = {
      ...ownRequest(started, "asyncmon", term),
      expectedRc: active.isPromoted(resource) ? OCF.runningPromoted : OCF.success,
      // start-failure-is-fatal applies only to the start itself.
      fatalFailure: false,
    };
    const run = { request, callId, startedAt: records.wallSeconds() };
    answers.reply(request, records.recordEnd(run, outcome, true));
    return true;
  }
}
