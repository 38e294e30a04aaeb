import type { Instant } from "../core/units.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LocalLimits } from "./local-events.ts";

/** A one-shot request that waits for its turn. */
export interface QueuedOperation {
  readonly request: OperationRequest;
  readonly callId: number;
  /** Not before: its start-delay. */
  readonly eligibleAt: Instant;
  /** Ordered by this node itself (emergency stop): answered to nobody. */
  readonly own: boolean;
  /** The node looks by itself whether what it started is still there. */
  readonly isLook?: boolean;
}

/** A recurring operation between and during its runs. */
export interface RecurringMonitor {
  readonly request: OperationRequest;
  readonly callId: number;
  nextAt: Instant;
  /** What its last run gave; undefined before the first. */
  last: { readonly rc: number; readonly status: number } | undefined;
  /** Its last run missed an address, which the node may put up again: the next one decides. */
  hasMissed?: boolean;
  /** When its last run was due, if that run succeeded. */
  healthyAt?: Instant | undefined;
  /** The resource may have ended after the current run looked at it. */
  isOutdated?: boolean;
}

/** What an instance is to run next. */
export interface NextRun {
  readonly request: OperationRequest;
  readonly callId: number;
  /** Where it is a run of a recurring operation. */
  readonly monitor: RecurringMonitor | undefined;
  readonly own: boolean;
  readonly isLook?: boolean;
}

/** The agent run in progress. */
export interface AgentRun extends NextRun {
  /** As it was requested; `request` is what runs, which may be what was started earlier. */
  readonly asked: OperationRequest;
  readonly runId: number;
  /** Seconds since the epoch. */
  readonly startedAt: number;
  /** When the executor must have reported its end. */
  deadline: Instant;
  /** Its end was made up here, since the executor did not report it in time. */
  overdue: boolean;
}

/** One resource instance: its queue, its recurring operations, and at most one agent run. */
export class LocalInstance {
  readonly resource: string;
  queue: QueuedOperation[] = [];
  readonly monitors = new Map<string, RecurringMonitor>();
  run: AgentRun | undefined;
  /** What is recorded of it is to be forgotten as soon as the node has looked what is there. */
  isToForget = false;
  /**
   * Nothing of it wants attention before, so nobody looks at it: there may be a thousand others. Whoever
   * is about to change it wakes it.
   */
  #quietUntil: Instant = Number.NEGATIVE_INFINITY;
  /** While it is quiet. */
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

  /** All that is due has begun. */
  rest(): void {
    this.#quietUntil = this.#nextDeadline();
    this.#unansweredCount = this.unansweredKeys().length;
  }

  /** An agent is starting, stopping or changing it, or is about to. */
  isChanging(): boolean {
    return this.#has(({ request }) => changesState(request));
  }

  /** An address of it is being put up again, or is about to be. */
  isRestoring(): boolean {
    return this.#has(({ request }) => request.operation === "restore");
  }

  #has(test: (each: { readonly request: OperationRequest }) => boolean): boolean {
    return this.queue.some(test) || (this.run !== undefined && test(this.run));
  }

  isIdle(): boolean {
    return this.run === undefined && this.queue.length === 0 && this.monitors.size === 0;
  }

  /** Takes what is to run now, if anything; with `monitorsAllowed` false no monitor or probe. */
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

  /** The recurring operation that is due longest, ties by name. */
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
   * Requests for what has just been done, which come next: a coordinator that did not know of its
   * predecessor's order gave it again. What came of it holds for them too; to start once more what failed
   * after a long time would be to do what nobody may want any more.
   */
  takeRepeats(done: OperationRequest): OperationRequest[] {
    const end = this.queue.findIndex(({ request, own }) => own || !isRepeat(request, done));
    return this.queue.splice(0, end < 0 ? this.queue.length : end).map(({ request }) => request);
  }

  get isStopping(): boolean {
    const all = [...this.queue, ...(this.run === undefined ? [] : [this.run])];
    return all.some(({ request }) => request.operation === "stop");
  }

  /** The node is about to look what is there. */
  get isLookedAt(): boolean {
    return this.run?.isLook === true || this.queue.some(({ isLook }) => isLook);
  }

  /** Drops what a DC asked for and has not begun. */
  dropAsked(): OperationRequest[] {
    const asked = this.queue.filter(({ own }) => !own);
    this.queue = this.queue.filter(({ own }) => own);
    this.wake();
    return asked.map(({ request }) => request);
  }

  /** Drops all that has not begun; returns what a DC asked for. */
  dropAll(): OperationRequest[] {
    const asked = this.dropAsked();
    this.queue = [];
    this.isToForget = false;
    return asked;
  }

  /** Somebody else will see to it; not before a cleanup, which needs the answer. */
  dropLook(): void {
    if (!this.isToForget) this.queue = this.queue.filter(({ isLook }) => !isLook);
  }

  /** It is not active any more: what would be put up again would be nobody's. */
  dropRestores(): void {
    this.queue = this.queue.filter(({ request }) => request.operation !== "restore");
  }

  /** When something of it wants attention. */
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

  /** How many these are, for callers that ask all instances at every step. */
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
