import type { Machine } from "../core/machine.ts";
import type { Instant } from "../core/units.ts";
import { EXECUTION, OCF } from "../model/agents/exit-code.ts";
import type {
  AgentCommand,
  AgentOutcome,
  LocalStatus,
  OperationRequest,
} from "../model/agents/operation.ts";
import type { LeftActive } from "../model/cluster/cluster-status.ts";
import { type ActiveAddress, ActiveResources } from "./active-resources.ts";
import { addressesToVerify, addressRequests } from "./address-requests.ts";
import { adoptRuns, leavesToProbe } from "./adopted-runs.ts";
import { EmergencyStop } from "./emergency-stop.ts";
import { FailureInjection } from "./failure-injection.ts";
import { InstanceTable } from "./instance-table.ts";
import { LocalBlocks } from "./local-blocks.ts";
import {
  LOCAL_LIMITS,
  type LocalInput,
  type LocalLimits,
  type LocalManagerOptions,
  type LocalOutput,
} from "./local-events.ts";
import { type AgentRun, changesState, type LocalInstance, type NextRun } from "./local-instance.ts";
import { LocalProbes } from "./local-probes.ts";
import { LocalRecords } from "./local-records.ts";
import { type AgentEnvironment, agentCommand } from "./ocf-environment.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { DONE, OperationReplies } from "./operation-replies.ts";
import { outcomeNote, type RunEnd, repeatNote } from "./outcome-note.ts";
import { RecurringMonitors } from "./recurring-monitors.ts";
import { checkedOutcome, requestProblem } from "./request-check.ts";
import { StepOutputs } from "./step-outputs.ts";
import { UnitSigns } from "./unit-signs.ts";

/**
 * The local resource manager: runs agents on this node, one at a time per instance.
 *
 * 1. Requests from an older term are refused. A newer term drops the queued requests of older ones.
 * 2. Each key runs once. A repeated request gets the cached result, or waits for the run to end.
 * 3. An instance has one queue and at most one agent run, so starts never overlap. One-shot
 *    operations run in request order, recurring ones when nothing else is due.
 * 4. An operation that changes the state cancels the instance's recurring operations.
 * 5. A recurring operation reports its first run, then every failure and every change. A persisting
 *    failure is counted once.
 * 6. The executor kills an agent at its deadline. If it does not report in time, the run is
 *    recorded as timed out, and the instance waits another `reportGraceMs` before it continues.
 * 7. A resource is stopped with the agent and parameters of its start. These are the only state
 *    stored for the next daemon. A stored resource is probed before it is reported or forgotten.
 */
export class LocalManager implements Machine<LocalInput, LocalOutput> {
  readonly #environment: AgentEnvironment;
  readonly #limits: LocalLimits;
  readonly #instances = new InstanceTable();
  /** Run id to instance. */
  readonly #runs = new Map<number, LocalInstance>();
  readonly #records: LocalRecords;
  readonly #answers: OperationReplies;
  readonly #monitors: RecurringMonitors;
  readonly #probes: LocalProbes;
  readonly #units: UnitSigns;
  readonly #blocks: LocalBlocks;
  readonly #injection: FailureInjection;
  readonly #active = new ActiveResources();
  readonly #emergency = new EmergencyStop();
  readonly #outputs = new StepOutputs();
  #term = 0;
  #lastRunId = 0;
  #lastCallId = 0;
  #now: Instant = 0;

  constructor(options: LocalManagerOptions) {
    this.#environment = { ...options.environment, node: options.node };
    this.#limits = { ...LOCAL_LIMITS, ...options.limits };
    const { answersMax, attributesMax } = this.#limits;
    this.#records = new LocalRecords({ ...options, environment: this.#environment, attributesMax });
    this.#answers = new OperationReplies(this.#records, this.#outputs, answersMax);
    this.#monitors = new RecurringMonitors(this.#records, this.#answers);
    this.#probes = new LocalProbes(this.#active, this.#records, this.#monitors, this.#instances);
    const parts = { records: this.#records, answers: this.#answers, monitors: this.#monitors };
    const table = { active: this.#active, instances: this.#instances, outputs: this.#outputs };
    this.#injection = new FailureInjection({ ...parts, ...table });
    this.#blocks = new LocalBlocks({ ...parts, ...table });
    this.#units = new UnitSigns({ ...parts, ...table });
  }

  step(now: Instant, input: LocalInput): readonly LocalOutput[] {
    this.#now = now;
    this.#handle(input);
    this.#expireRuns();
    this.#pump();
    return this.#outputs.take(this.#records.takeChange() ? this.status() : undefined);
  }

  nextDeadline(): Instant | undefined {
    return this.#instances.nextDeadline(this.#now);
  }

  status(): LocalStatus {
    return this.#records.status(this.inFlight().sort());
  }

  /** The keys of all operations that run or wait here. */
  inFlight(): string[] {
    return this.#instances.unansweredKeys();
  }

  /** The number of running and queued operations. */
  load(): number {
    return this.#instances.unansweredCount(this.#now);
  }

  /** The resources that may be active here, in stop order. */
  activeResources(): readonly string[] {
    return this.#active.stopOrder();
  }

  /** The resources that may be active here, with their roles. */
  leftActive(): LeftActive[] {
    return this.#active.leftActive();
  }

  activeAddresses(): ActiveAddress[] {
    return this.#active.addresses((resource) => this.#instances.workOn(resource));
  }

  #handle(input: LocalInput): void {
    switch (input.kind) {
      case "tick":
        break;
      case "execute":
        this.#execute(input.request);
        break;
      case "term":
        this.#acceptTerm(input.term);
        break;
      case "cancel":
        this.#monitors.cancel(this.#instances.find(input.resource), input, this.#term);
        break;
      case "agent-done":
        this.#agentDone(input.runId, input.outcome);
        break;
      case "forget":
        this.#forget(input);
        break;
      case "clear-failcount":
        this.#records.clearFailures(input.resource, input.operation, input.intervalMs);
        this.#answers.management(input, "clear_failcount", input.term ?? this.#term, DONE);
        break;
      case "set-attribute":
      case "set-attributes":
      case "set-services":
        this.#outputs.say(this.#records.takeOver(input));
        break;
      case "first-checks":
        this.#records.ownWork.setChecks(input.version, input.timeoutMs);
        break;
      case "remembered":
        this.#active.recall(input.resources);
        adoptRuns(this.#instances, input.resources);
        for (const { request } of input.resources) this.#probeLocally(request.resource);
        break;
      case "announce":
      case "restore":
      case "release":
        if (this.#environment.isObserving?.()) break;
        for (const each of addressRequests(input, this.#active, this.#instances, this.#term)) {
          this.#enqueue(this.#instances.of(each.resource), each, input.kind !== "release");
        }
        for (const id of addressesToVerify(input, this.#active))
          this.#monitors.recheckActive(this.#now, this.#instances.of(id));
        break;
      case "doubt":
        if (!this.#active.has(input.resource)) this.#records.forgetHistory(input.resource);
        break;
      case "fail":
        this.#injection.fail(input, this.#now, this.#term, ++this.#lastCallId);
        break;
      case "unit-state":
        this.#units.take(this.#now, input);
        break;
      case "unblock":
      case "blocks-recorded":
        for (const stop of this.#blocks.take(input, this.#term))
          this.#enqueue(this.#instances.of(stop.resource), stop, true);
        break;
      case "stop-plan":
        this.#active.stops.plan = input.plan;
        break;
      case "stop-all":
        this.#stopAll(input.reason, input.isUrgent === true);
        break;
    }
  }

  #execute(asked: OperationRequest): void {
    const problem = requestProblem(asked);
    if (problem !== undefined) {
      this.#outputs.note("warn", "request-malformed", `not run: ${problem}`);
      return;
    }
    const timeoutMs = asked.timeoutMs > 0 ? asked.timeoutMs : this.#limits.defaultTimeoutMs;
    const request = { ...asked, timeoutMs };
    const { term, key, operation } = request;
    if (term < this.#term) {
      this.#answers.refuse(request, "stale-term", `term ${term} is older than ${this.#term}`);
      return;
    }
    this.#acceptTerm(term);
    if (this.#answers.repeat(request)) return;
    if (this.#instances.find(request.resource)?.unansweredKeys().includes(key)) return;
    if (this.#emergency.isOngoing() && ["start", "promote"].includes(operation)) {
      this.#answers.refuse(request, "stopping", "everything on this node is being stopped");
      return;
    }
    if (this.#instances.isCrowded(request, this.#limits)) {
      this.#answers.refuse(request, "queue-full", "too many operations are queued on this node");
      return;
    }
    const instance = this.#instances.of(request.resource);
    if (request.intervalMs > 0) {
      this.#monitors.add(this.#now, instance, request, ++this.#lastCallId);
    } else this.#enqueue(instance, request, false);
  }

  #acceptTerm(term: number): void {
    if (!Number.isSafeInteger(term) || term <= this.#term) return;
    this.#term = term;
    for (const instance of this.#instances.sorted()) {
      for (const request of instance.dropAsked())
        this.#answers.refuse(request, "superseded", `replaced by the DC of term ${term}`);
    }
  }

  #enqueue(instance: LocalInstance, request: OperationRequest, own: boolean): void {
    if (changesState(request)) this.#monitors.endAll(instance);
    // The DC's probe makes a local probe redundant.
    if (request.operation === "monitor" && !own) instance.dropLocalProbe();
    const eligibleAt = this.#now + request.startDelayMs;
    instance.queue.push({ request, callId: ++this.#lastCallId, eligibleAt, own });
    if (request.operation === "announce") this.#monitors.recheckDegraded(this.#now, instance);
    else this.#records.markChanged();
  }

  #forget(input: Extract<LocalInput, { kind: "forget" }>): void {
    const { resource, operation, intervalMs } = input;
    if (operation === undefined && this.#probeLocally(resource))
      this.#instances.of(resource).isCleanupPending = true;
    else {
      if (operation === undefined) this.#monitors.endAll(this.#instances.of(resource));
      this.#records.forget(resource, operation, intervalMs);
    }
    this.#answers.management(input, "lrm_delete", input.term ?? this.#term, DONE);
  }

  /** Returns false if the resource is inactive or blocked, or an emergency stop is under way. */
  #probeLocally(resource: string): boolean {
    if (this.#blocks.publish(resource)) return false;
    if (this.#emergency.isOngoing() || !this.#active.has(resource)) return false;
    const when = { callId: ++this.#lastCallId, eligibleAt: this.#now };
    this.#probes.begin(this.#instances.of(resource), this.#term, when);
    return true;
  }

  #stopAll(reason: string, isUrgent: boolean): void {
    if (this.#emergency.isOngoing()) {
      if (isUrgent) this.#emergency.hurry();
      this.#continueEmergency();
      return;
    }
    const resources = this.#active.stopOrder();
    const message = `everything active on this node is stopped: ${reason}`;
    this.#outputs.note("warn", "stopping-everything", message, { resources });
    for (const instance of this.#instances.sorted()) {
      for (const request of instance.dropAll()) this.#answers.refuse(request, "stopping", reason);
      this.#monitors.endAll(instance);
    }
    this.#emergency.begin(this.#active, isUrgent);
    this.#continueEmergency();
  }

  #continueEmergency(): void {
    for (const each of this.#emergency.takeDue(this.#active, this.#term))
      this.#enqueue(this.#instances.of(each.resource), each, true);
    const failed = this.#emergency.takeOutcome();
    if (failed !== undefined) this.#outputs.allStopped(failed);
  }

  /** Begins all operations that are due; during an emergency stop, in stop order. */
  #pump(): void {
    const commands: AgentCommand[] = [];
    let monitors = 0;
    for (const { run } of this.#runs.values()) if (run?.request.operation === "monitor") monitors++;
    for (const instance of this.#emergency.inOrder(this.#active, this.#instances)) {
      if (instance.isQuiet(this.#now)) continue;
      this.#instances.dropIdle(instance);
      const isFree = instance.run === undefined;
      const isAllowed = monitors < this.#limits.monitorsAtOnce;
      const next = isFree ? instance.takeNext(this.#now, isAllowed) : undefined;
      if (next?.request.operation === "monitor") monitors++;
      if (next !== undefined) commands.push(...this.#begin(instance, next));
      this.#records.ownWork.follow(instance);
      instance.rest();
    }
    // Update the guardian before any agent runs, and only once, since its list may be long.
    this.#emitActive();
    for (const command of commands) this.#outputs.action({ kind: "run", command });
  }

  #begin(instance: LocalInstance, next: NextRun): AgentCommand[] {
    const { request: asked, adoptedPid } = next;
    const request = this.#active.asStarted(asked);
    const { agent, timeoutMs } = request;
    const runId = ++this.#lastRunId;
    const deadline = this.#now + timeoutMs + this.#limits.reportGraceMs;
    const startedAt = this.#records.wallSeconds();
    instance.run = { ...next, request, asked, runId, startedAt, deadline, overdue: false };
    this.#runs.set(runId, instance);
    if (next.monitor?.last === undefined && !next.isLocalProbe)
      this.#records.recordPending(request);
    const command = agentCommand(this.#environment, runId, request);
    if (adoptedPid !== undefined) return [{ ...command, adoptedPid }];
    this.#active.began(request);
    const question = this.#records.agents.question(agent, () => ++this.#lastRunId);
    return question === undefined ? [command] : [question, command];
  }

  #emitActive(): void {
    this.#active.stops.timeouts = this.#records.agents.timeouts();
    for (const each of this.#active.takeChanges(this.#environment)) this.#outputs.action(each);
  }

  #agentDone(runId: number, outcome: AgentOutcome): void {
    if (this.#records.learn(runId, outcome)) return;
    const instance = this.#runs.get(runId);
    const run = instance?.run;
    if (instance === undefined || run?.runId !== runId) {
      const message = `ignored the result of unknown agent run ${runId}`;
      this.#outputs.note("debug", "run-unknown", message);
      return;
    }
    this.#runs.delete(runId);
    instance.run = undefined;
    instance.wake();
    if (run.overdue || leavesToProbe(this.#records, instance, run, outcome)) return;
    const recorded = this.#active.trustedOutcome(run.request, checkedOutcome(run.request, outcome));
    this.#finish(instance, run, recorded, outcome);
  }

  /** Handles runs whose end the executor should have reported by now. */
  #expireRuns(): void {
    for (const instance of [...this.#runs.values()]) {
      const { run } = instance;
      if (run === undefined || run.deadline > this.#now) continue;
      instance.wake();
      const { resource, operation, timeoutMs } = run.request;
      if (run.overdue) {
        this.#runs.delete(run.runId);
        instance.run = undefined;
        const message = `${operation} of ${resource} never ended; the next operation runs concurrently with it`;
        this.#outputs.note("error", "run-lost", message);
        continue;
      }
      run.overdue = true;
      run.deadline = this.#now + this.#limits.reportGraceMs;
      this.#outputs.action({ kind: "kill", runId: run.runId });
      const exitReason = `did not end within ${timeoutMs} ms, and could not be killed`;
      const outcome = { rc: OCF.genericError, status: EXECUTION.timeout, exitReason };
      this.#finish(instance, run, outcome, { stderr: "", durationMs: timeoutMs });
    }
  }

  #finish(instance: LocalInstance, run: AgentRun, outcome: RecordedOutcome, end: RunEnd): void {
    this.#active.ended(run.request, outcome, end.reason === "not-started");
    if (!this.#active.has(run.request.resource)) instance.dropRestores();
    this.#emitActive();
    const isProbedAgain = this.#probes.probesAgain(instance, run, this.#now);
    const counts = isProbedAgain || this.#record(instance, run, outcome);
    this.#outputs.say((counts ? outcomeNote : repeatNote)(run.request, outcome, end));
    this.#blocks.ended(run, outcome);
  }

  /** False if the result of a recurring operation does not count. */
  #record(instance: LocalInstance, run: AgentRun, outcome: RecordedOutcome): boolean {
    for (const each of this.#probes.dueAfter(run.request)) this.#probeLocally(each);
    if (run.monitor !== undefined) {
      const doubt = () => this.#probes.doubt(instance, run.request, outcome, this.#environment);
      return this.#monitors.finish(this.#now, instance, run, outcome, doubt);
    }
    if (run.isLocalProbe) this.#probes.finish(instance, run, outcome);
    else {
      const record = this.#records.recordEnd(run, outcome, true);
      if (!run.own) this.#answers.reply(run.request, record);
      for (const same of instance.takeRepeats(run.asked)) this.#answers.reply(same, record);
    }
    if (this.#emergency.ended(run.request, outcome)) this.#continueEmergency();
    return true;
  }
}
