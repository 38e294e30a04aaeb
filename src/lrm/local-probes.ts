import type { Instant } from "../core/units.ts";
import { EXECUTION, isActiveCode, OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { ActiveResources } from "./active-resources.ts";
import { agentAddresses } from "./guard-entries.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { AgentRun, LocalInstance, QueuedOperation } from "./local-instance.ts";
import type { LocalRecords } from "./local-records.ts";
import type { AgentEnvironment } from "./ocf-environment.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import type { Doubt, RecurringMonitors } from "./recurring-monitors.ts";

/**
 * The node looks by itself whether something that was started is still there, with the parameters of
 * its start: for what an earlier daemon left, before a cleanup forgets it, and where the stop of another
 * resource may have ended it too. The DC would ask with today's definition, and not at all for what that
 * no longer has.
 */
export class Looks {
  readonly #active: ActiveResources;
  readonly #records: LocalRecords;
  readonly #monitors: RecurringMonitors;
  readonly #instances: InstanceTable;

  constructor(
    active: ActiveResources,
    records: LocalRecords,
    monitors: RecurringMonitors,
    instances: InstanceTable,
  ) {
    this.#active = active;
    this.#records = records;
    this.#monitors = monitors;
    this.#instances = instances;
  }

  begin(
    instance: LocalInstance,
    term: number,
    when: Pick<QueuedOperation, "callId" | "eligibleAt">,
  ) {
    const request = this.#active.look(instance.resource, term);
    if (request === undefined || instance.isLookedAt) return;
    instance.queue.push({ ...when, request, own: true, isLook: true });
  }

  /** What may have ended together with this one, if that was its stop. */
  dueAfter(ended: OperationRequest): string[] {
    if (ended.operation !== "stop" || this.#active.has(ended.resource)) return [];
    const others = this.#active.sharers(ended);
    return others.filter((each) => this.#instances.find(each)?.isStopping !== true);
  }

  /** Why a failed monitor may say nothing about its resource. */
  doubt(
    instance: LocalInstance,
    request: OperationRequest,
    outcome: RecordedOutcome,
    { watchesLinks }: AgentEnvironment,
  ): Doubt | undefined {
    if (this.#isShared(instance, request)) return "shared";
    return watchesLinks?.() === true && missesAddress(request, outcome) ? "address" : undefined;
  }

  /**
   * Whether a monitor that finds nothing may just have seen the end of another resource, which claims the
   * same: a look tells once that has stopped. So it is where a resource was given another name.
   */
  #isShared(instance: LocalInstance, request: OperationRequest): boolean {
    if (instance.isLookedAt) return true;
    const others = this.#active.sharers(request);
    return others.some((each) => this.#instances.find(each)?.isStopping === true);
  }

  /** What is there is reported with the agent and the digest of its start, if it isn't known yet. */
  finish(instance: LocalInstance, run: AgentRun, outcome: RecordedOutcome): void {
    const { resource, isToForget } = instance;
    const isThere = this.#active.has(resource);
    if (isToForget || !isThere) this.#monitors.endAll(instance);
    if (isToForget) this.#records.forget(resource);
    instance.isToForget = false;
    if (!isThere) this.#records.forgetHistory(resource);
    else if (!this.#records.knows(resource) || !isActiveCode(outcome.rc)) {
      this.#records.recordEnd(run, outcome, false);
    }
  }

  /** What was started is not there any more: whether there is what is defined by now is still open. */
  looksAgain(instance: LocalInstance, run: AgentRun, now: Instant): boolean {
    const { request, asked, callId, own } = run;
    const isProbe = request.operation === "monitor" && request.intervalMs === 0;
    if (!isProbe || request === asked || this.#active.has(request.resource)) return false;
    instance.queue.unshift({ request: asked, callId, own, eligibleAt: now });
    return true;
  }
}

/** The agent vip reports a generic error where only some of its addresses are missing. */
function missesAddress({ agent, params }: OperationRequest, outcome: RecordedOutcome): boolean {
  if (outcome.status !== EXECUTION.done) return false;
  const { length } = agentAddresses(agent, params);
  return outcome.rc === OCF.notRunning ? length > 0 : outcome.rc === OCF.genericError && length > 1;
}
