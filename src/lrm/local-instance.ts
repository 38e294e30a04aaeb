import type { Instant } from "../core/units.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LocalLimits } from "./local-events.ts";

/** A one-shot request that waits for its turn. */
export interface QueuedOperation {
  readonly request: OperationRequest;
  readonly callId: number;
  /** The end of its start-delay. */
  readonly eligibleAt: Instant;
  /** The node issued the request itself, as in an emergency stop, so no reply is sent. */
  readonly own: boolean;
  /** See `LocalProbes`. */
  readonly isLocalProbe?: boolean;
  /** See `adoptRuns`. */
  readonly adoptedPid?: number;
}

/** A recurring operation between and during its runs. */
export interface RecurringMonitor {
  readonly request: OperationRequest;
  readonly callId: number;
  nextAt: Instant;
  /** The result of the last run; undefined before the first. */
  last: { readonly rc: number; readonly status: number } | undefined;
  /** The last run found an address missing. The node may restore it, so the next run decides. */
  hasMissed?: boolean;
  /** When its last run was due, if that run succeeded. */
  healthyAt?: Instant | undefined;
  /** The resource may have ended after the current run looked at it. */
  isOutdated?: boolean;
}

/** The next operation of an instance. */
export interface NextRun {
  readonly request: OperationRequest;
  readonly callId: number;
  /** Set for a run of a recurring operation. */
  readonly monitor: RecurringMonitor | undefined;
  readonly own: boolean;
  readonly isLocalProbe?: boolean;
  readonly adoptedPid?: number;
}

/** The agent run in progress. */
export interface AgentRun extends NextRun {
  /** The original request. `request` may have the parameters of the start instead. */
  readonly asked: OperationRequest;
  readonly runId: number;
  /** Seconds since the epoch. */
  readonly startedAt: number;
  /** When the executor must have reported its end. */
  deadline: Instant;
  /** The executor did not report in time, so a timeout has already been recorded. */
  overdue: boolean;
}

/** One resource instance: its queue, its recurring operations, and at most one agent run. */
export class LocalInstance {
  readonly resource: string;
  queue: QueuedOperation[] = [];
  readonly monitors = new Map<string, RecurringMonitor>();
  run: AgentRun | undefined;
  /** Its history is removed once the local probe has finished. */
  isCleanupPending = false;
  /**
   * The manager skips the instance until this time, because there may be thousands. Call `wake`
   * before changing it.
   */
  #quietUntil: Instant = Number.NEGATIVE_INFINITY;
  /** Valid only while the instance is quiet. */
  #unansweredCount = 0;

  constructor(resource: string) {
    this.resource = resource;
  }

  isQuiet(now: Instant): boolean {
    return this.#quietUntil > now;
  }

  wake(): void {
    this.#quietUntil = Number.NEGATIVE_INFINITY;
  }

  /** Marks the instance as quiet, once all due operations have begun. */
  rest(): void {
    this.#quietUntil = this.#nextDeadline();
    this.#unansweredCount = this.unansweredKeys().length;
  }

  /** An agent is starting, stopping or changing it, or is about to. */
  isChanging(): boolean {
    return this.#has(({ request }) => changesState(request));
  }

  /** A restore of the address is running or queued. */
  isRestoring(): boolean {
    return this.#has(({ request }) => request.operation === "restore");
  }

  #has(test: (each: { readonly request: OperationRequest }) => boolean): boolean {
    return this.queue.some(test) || (this.run !== undefined && test(this.run));
  }

  isIdle(): boolean {
    return this.run === undefined && this.queue.length === 0 && this.monitors.size === 0;
  }

  /** Takes the next due operation, if any. Monitors and probes need `monitorsAllowed`. */
  takeNext(now: Instant, monitorsAllowed: boolean): NextRun | undefined {
    const index = this.queue.findIndex((each) => each.eligibleAt <= now);
    const head = this.queue[index];
    if (head !== undefined) {
      if (!monitorsAllowed && head.request.operation === "monitor") return undefined;
      this.queue.splice(index, 1);
      const { eligibleAt, ...next } = head;
      return { ...next, monitor: undefined };
    }
    const monitor = monitorsAllowed ? this.#dueMonitor(now) : undefined;
    if (monitor === undefined) return undefined;
    return { request: monitor.request, callId: monitor.callId, own: false, monitor };
  }

  /** The most overdue recurring operation; ties are broken by name. */
  #dueMonitor(now: Instant): RecurringMonitor | undefined {
    let due: RecurringMonitor | undefined;
    let dueLabel = "";
    for (const [label, monitor] of this.monitors) {
      if (monitor.nextAt > now) continue;
      const isEarlier = due === undefined || monitor.nextAt < due.nextAt;
      if (!isEarlier && (monitor.nextAt !== due?.nextAt || label > dueLabel)) continue;
      due = monitor;
      dueLabel = label;
    }
    return due;
  }

  hasRoomFor({ operation, intervalMs }: OperationRequest, limits: LocalLimits): boolean {
    if (intervalMs === 0) return this.queue.length < limits.queueMax;
    const isKnown = this.monitors.has(monitorLabel(operation, intervalMs));
    return isKnown || this.monitors.size < limits.recurringMax;
  }

  /**
   * Takes the queued duplicates of the operation that just ended. A new DC sends them if it does
   * not know its predecessor's request. They share its result, because repeating a start that
   * failed after a long time may no longer be wanted.
   */
  takeRepeats(done: OperationRequest): OperationRequest[] {
    const end = this.queue.findIndex(({ request, own }) => own || !isRepeat(request, done));
    return this.queue.splice(0, end < 0 ? this.queue.length : end).map(({ request }) => request);
  }

  get isStopping(): boolean {
    const all = [...this.queue, ...(this.run === undefined ? [] : [this.run])];
    return all.some(({ request }) => request.operation === "stop");
  }

  /** A local probe is running or queued. */
  get hasLocalProbe(): boolean {
    return this.run?.isLocalProbe === true || this.queue.some(({ isLocalProbe }) => isLocalProbe);
  }

  /** The next operation that the node itself has requested. Announcements repeat, and have no result. */
  get ownRequest(): OperationRequest | undefined {
    const { run } = this;
    return (run !== undefined && !run.overdue && isOwnWork(run) ? run : this.queue.find(isOwnWork))
      ?.request;
  }

  /** Removes and returns the queued requests from a DC. */
  dropAsked(): OperationRequest[] {
    const asked = this.queue.filter(({ own }) => !own);
    this.queue = this.queue.filter(({ own }) => own);
    this.wake();
    return asked.map(({ request }) => request);
  }

  /** Empties the queue, and returns the requests that came from a DC. */
  dropAll(): OperationRequest[] {
    const asked = this.dropAsked();
    this.queue = [];
    this.isCleanupPending = false;
    return asked;
  }

  /** Drops a queued local probe, unless a cleanup needs its result. */
  dropLocalProbe(): void {
    if (!this.isCleanupPending) this.queue = this.queue.filter(({ isLocalProbe }) => !isLocalProbe);
  }

  /** Once the resource is inactive, a restored address would have no owner. */
  dropRestores(): void {
    this.queue = this.queue.filter(({ request }) => request.operation !== "restore");
  }

  nextDeadline(now: Instant): Instant {
    return this.isQuiet(now) ? this.#quietUntil : this.#nextDeadline();
  }

  #nextDeadline(): Instant {
    if (this.run !== undefined) return this.run.deadline;
    let next = Number.POSITIVE_INFINITY;
    for (const { eligibleAt } of this.queue) next = Math.min(next, eligibleAt);
    for (const { nextAt } of this.monitors.values()) next = Math.min(next, nextAt);
    return next;
  }

  /** The keys of requests that have not been answered. */
  unansweredKeys(): string[] {
    const keys: string[] = [];
    this.addUnansweredKeys(keys);
    return keys;
  }

  /** A cached count, for callers that ask every instance at every step. */
  unansweredCount(now: Instant): number {
    return this.isQuiet(now) ? this.#unansweredCount : this.unansweredKeys().length;
  }

  addUnansweredKeys(keys: string[]): void {
    for (const { own, request } of this.queue) if (!own) keys.push(request.key);
    for (const monitor of this.monitors.values()) {
      if (monitor.last === undefined) keys.push(monitor.request.key);
    }
    const { run } = this;
    if (run !== undefined && run.monitor === undefined && !run.own && !run.overdue) {
      keys.push(run.request.key);
    }
  }
}

function isOwnWork({ own, request }: Pick<NextRun, "own" | "request">): boolean {
  return own && request.operation !== "announce";
}

export function monitorLabel(operation: string, intervalMs: number): string {
  return `${operation}_${intervalMs}`;
}

const WITHOUT_CHANGE: readonly string[] = ["monitor", "notify", "announce", "restore"];

/** Changes the instance's state: recurring operations end before it (should_cancel_recurring). */
export function changesState({
  operation,
  intervalMs,
}: Pick<OperationRequest, "operation" | "intervalMs">): boolean {
  return intervalMs === 0 && !WITHOUT_CHANGE.includes(operation);
}

function isRepeat(request: OperationRequest, done: OperationRequest): boolean {
  return (
    changesState(request) &&
    request.operation === done.operation &&
    request.digest === done.digest &&
    JSON.stringify(request.agent) === JSON.stringify(done.agent)
  );
}
