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
 * Probes that a node runs on its own, with the parameters of the start: for resources inherited
 * from an earlier daemon, before a cleanup, and when the stop of another resource may have ended
 * this one too. The DC would probe with the current definition, and would skip removed resources.
 */
export class LocalProbes {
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
    const request = this.#active.probeRequest(instance.resource, term);
    if (request === undefined || instance.hasLocalProbe) return;
    if (!this.#records.knows(instance.resource)) this.#records.recordUnprobed(request);
    instance.queue.push({ ...when, request, own: true, isLocalProbe: true });
  }

  /** After a stop, returns the other resources that may have ended with it. */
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
    if (this.#records.isSuspended(request.resource)) return "suspended";
    return watchesLinks?.() === true && missesAddress(request, outcome) ? "address" : undefined;
  }

  /**
   * Whether a monitor may have failed only because a resource with the same address or parameters
   * is stopping, as after a rename. A local probe decides after that stop.
   */
  #isShared(instance: LocalInstance, request: OperationRequest): boolean {
    if (instance.hasLocalProbe) return true;
    const others = this.#active.sharers(request);
    return others.some((each) => this.#instances.find(each)?.isStopping === true);
  }

  /** Records an active resource that has no history yet, with the agent and digest of its start. */
  finish(instance: LocalInstance, run: AgentRun, outcome: RecordedOutcome): void {
    const { resource, isCleanupPending } = instance;
    const isThere = this.#active.has(resource);
    if (isCleanupPending || !isThere) this.#monitors.endAll(instance);
    if (isCleanupPending) this.#records.forget(resource);
    instance.isCleanupPending = false;
    this.#records.markProbed(resource);
    if (!isThere) this.#records.forgetHistory(resource);
    else if (!this.#records.knows(resource) || !isActiveCode(outcome.rc)) {
      this.#records.recordEnd(run, outcome, false);
    }
  }

  /** If a probe with the parameters of the start found nothing, queues it again with the current ones. */
  probesAgain(instance: LocalInstance, run: AgentRun, now: Instant): boolean {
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
