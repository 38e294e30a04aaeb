import { type Note, note } from "../core/note.ts";
import type { WallTime } from "../core/units.ts";
import { agentReports, isReportAttribute, reportAttribute } from "../model/agents/agent-report.ts";
import type {
  AgentOutcome,
  LocalStatus,
  OperationRequest,
  OperationResult,
} from "../model/agents/operation.ts";
import type { OperationRecord, StartedAs } from "../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { ServiceStatus } from "../model/network/service-health.ts";
import { AgentKnowledge } from "./agent-knowledge.ts";
import {
  countsFailures,
  failcountName,
  incremented,
  isFailureAttribute,
  lastFailureName,
} from "./failcounts.ts";
import type { LocalInput } from "./local-events.ts";
import type { AgentRun } from "./local-instance.ts";
import type { AgentEnvironment } from "./ocf-environment.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { hasFailed, isUnrecorded, OperationHistory } from "./operation-history.ts";
import { OwnWork } from "./own-work.ts";

export interface LocalRecordsOptions {
  readonly node: string;
  readonly incarnation: number;
  readonly wallClock: () => WallTime;
  readonly attributesMax: number;
  readonly environment: AgentEnvironment;
}

/** The recorded fields of a run. */
type EndedRun = Pick<AgentRun, "request" | "callId" | "startedAt">;

/**
 * The status that this node reports to the DC: its operation history and its transient attributes,
 * including failcounts. The revision increases with every change except an agent's report.
 */
export class LocalRecords {
  readonly agents: AgentKnowledge;
  readonly ownWork: OwnWork;
  readonly #options: LocalRecordsOptions;
  readonly #history = new OperationHistory();
  readonly #attributes = new Map<string, string>();
  readonly #unprobed = new Map<string, StartedAs>();
  #sorted: LocalStatus["attributes"] | undefined;
  #services: readonly ServiceStatus[] = [];
  #revision = 0;
  #changed = false;
  #reportChanged = false;

  constructor(options: LocalRecordsOptions) {
    this.#options = options;
    this.agents = new AgentKnowledge(options.environment);
    this.ownWork = new OwnWork(options.wallClock, () => this.markChanged());
  }

  status(inFlight: readonly string[]): LocalStatus {
    const timeouts = this.agents.timeouts();
    return {
      node: this.#options.node,
      incarnation: this.#options.incarnation,
      revision: this.#revision,
      attributes: this.#sortedAttributes(),
      history: this.#history.snapshot(),
      inFlight,
      ...(this.#unprobed.size > 0 && { unprobed: [...this.#unprobed.values()] }),
      ...this.ownWork.status(),
      ...(timeouts === undefined ? {} : { timeouts }),
      ...(this.#services.length === 0 ? {} : { services: this.#services }),
    };
  }

  /** By name; the same object until one changes. */
  #sortedAttributes(): LocalStatus["attributes"] {
    this.#sorted ??= Object.fromEntries([...this.#attributes].sort(([a], [b]) => (a < b ? -1 : 1)));
    return this.#sorted;
  }

  /** Stores attributes or service states. Returns a warning if the attribute limit is reached. */
  takeOver(
    input: Extract<LocalInput, { kind: "set-attribute" | "set-attributes" | "set-services" }>,
  ): Note | undefined {
    if (input.kind !== "set-services") {
      const changes = input.kind === "set-attribute" ? [input] : input.changes;
      const refused = changes.filter(({ name, value }) => !this.setAttribute(name, value));
      if (refused.length === 0) return undefined;
      const names = refused.map(({ name }) => name).join(", ");
      const limit = `a node has ${this.#options.attributesMax} attributes at most`;
      const message = `there is no room for ${names}: ${limit}; remove those that are not needed`;
      return note("warn", "attributes-full", message);
    }
    this.#services = input.services;
    this.#changed = true;
    return undefined;
  }

  /** Handles the result of a meta-data run; returns false for other runs. */
  learn(runId: number, outcome: AgentOutcome): boolean {
    if (!this.agents.learn(runId, outcome)) return false;
    this.#changed = true;
    return true;
  }

  /** Notes a change of the status, here or in the queues. */
  markChanged(): void {
    this.#changed = true;
  }

  /** Whether the status has changed since the last call. */
  takeChange(): boolean {
    const changed = this.#changed || this.#reportChanged;
    if (this.#changed) this.#revision++;
    this.#reportChanged = false;
    this.#changed = false;
    return changed;
  }

  /** Seconds since the epoch. */
  wallSeconds(): number {
    return Math.floor(this.#options.wallClock() / 1000);
  }

  /** Reports a resource of an earlier daemon until an operation shows its state. */
  recordUnprobed({ resource, agent, digest }: OperationRequest): void {
    this.#unprobed.set(resource, { resource, agent, digest });
    this.#changed = true;
  }

  recordPending(request: OperationRequest): void {
    this.#history.recordPending(request, this.wallSeconds());
    this.#changed ||= request.operation !== "announce";
  }

  /** Records the end of a run. A failure is counted only if `count` is set. */
  recordEnd(run: EndedRun, outcome: RecordedOutcome, count: boolean): OperationRecord {
    const { callId, startedAt } = run;
    const request = { ...run.request, ...this.agents.restartParts(run.request) };
    if (count && hasFailed(request, outcome)) this.#countFailure(request);
    // A new revision would send the DC an update at every periodic announcement.
    this.#changed ||= request.operation !== "announce";
    if (!isUnrecorded(request.operation)) this.#unprobed.delete(request.resource);
    return this.#history.recordResult(request, callId, outcome, startedAt, this.wallSeconds());
  }

  removeRecurring(resource: string, operation: string, intervalMs: number): void {
    this.#history.removeRecurring(resource, operation, intervalMs);
    this.#changed = true;
  }

  forget(resource: string, operation?: string, intervalMs?: number): void {
    if (this.#history.forget(resource, operation, intervalMs)) this.#changed = true;
    this.clearFailures(resource, operation, intervalMs);
    for (const kind of ["problem", "warning"] as const) {
      this.setAttribute(reportAttribute(kind, resourceIdOf(resource)), undefined);
    }
  }

  /** Whether another resource reports that it has suspended the I/O of this one. */
  isSuspended(resource: string): boolean {
    return agentReports("suspended", this.#sortedAttributes()).some(([, users]) =>
      users.split(" ").includes(resourceIdOf(resource)),
    );
  }

  knows(resource: string): boolean {
    return this.#history.has(resource);
  }

  /** Removes the history, but keeps the failcounts. */
  forgetHistory(resource: string): void {
    if (this.#history.forget(resource)) this.#changed = true;
  }

  /** A local probe has ended. */
  markProbed(resource: string): void {
    if (this.#unprobed.delete(resource)) this.#changed = true;
  }

  clearFailures(resource: string, operation?: string, intervalMs?: number): void {
    for (const name of [...this.#attributes.keys()]) {
      if (isFailureAttribute(name, resource, operation, intervalMs))
        this.setAttribute(name, undefined);
    }
    if (this.#history.forgetFailure(resource, operation, intervalMs)) this.#changed = true;
  }

  /** False if there are too many attributes to keep one more. */
  setAttribute(name: string, value: string | undefined): boolean {
    if (this.#attributes.get(name) === value) return true;
    if (value === undefined) this.#attributes.delete(name);
    else if (this.#attributes.has(name) || this.#attributes.size < this.#options.attributesMax) {
      this.#attributes.set(name, value);
    } else return false;
    this.#sorted = undefined;
    if (isReportAttribute(name)) this.#reportChanged = true;
    else this.#changed = true;
    return true;
  }

  /** Builds a result that is not recorded, for a refusal, a cancellation or a management request. */
  transientResult(request: OperationRequest, outcome: RecordedOutcome): OperationResult {
    return this.resultOf(request, this.#history.transient(request, outcome, this.wallSeconds()));
  }

  resultOf(request: OperationRequest, record: OperationRecord): OperationResult {
    const { key, term, resource } = request;
    return { key, term, node: this.#options.node, resource, record };
  }

  #countFailure(request: OperationRequest): void {
    const { resource, operation, intervalMs } = request;
    if (!countsFailures(operation, intervalMs)) return;
    const at = String(this.wallSeconds());
    this.setAttribute(lastFailureName(resource, operation, intervalMs), at);
    if (request.ignoreFailure) return;
    const name = failcountName(resource, operation, intervalMs);
    this.setAttribute(name, incremented(this.#attributes.get(name), request.fatalFailure));
  }
}
