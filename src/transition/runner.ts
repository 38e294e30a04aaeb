import type { Machine } from "../core/machine.ts";
import { type NoteLevel, note } from "../core/note.ts";
import type { Instant } from "../core/units.ts";
import type { OperationResult } from "../model/operation.ts";
import type { PlanAction } from "../model/plan.ts";
import { type Flight, FlightTable } from "./flight-table.ts";
import { describeAction, describeOutcome, isSuccess, whyAborted } from "./outcome.ts";
import { buildCommand, fenceOrder, isAnswered, longestAnswer, operationKey } from "./requests.ts";
import { DEFAULT_OPTIONS, type RunnerOptions } from "./runner-options.ts";
import { type SupersededAction, SupersededWork } from "./superseded-work.ts";
import {
  CHANGES_NOTHING,
  finished,
  mayStart,
  newTransition,
  type Transition,
} from "./transition.ts";
import type { InFlightAction, RunnerInput, RunnerOutput } from "./transition-events.ts";

/*
 * Theory of operation
 *
 * The DC hands over a plan; its graph is walked with as much parallelism as the order and the
 * limits allow.
 *
 *            start                     all done
 *   idle ────────────► walking ─────────────────────► finished: complete
 *                        │ a failure, an abort, a lost node
 *                        ▼                 nothing in flight any more
 *                     draining ──────────────────────► finished: failed | aborted
 *                        │ start (a new plan)
 *                        └────────► walking, with what was in flight carried along
 *
 * 1. An action is handed out once all it waits for succeeded, and there is room for it.
 * 2. A failure makes everything that waits for it impossible, and aborts the transition: nothing
 *    of the failed action's priority or below is started any more (Pacemaker's abort_priority);
 *    what is in flight continues to its end.
 *    Peers are notified of it all the same, now or after a new plan has begun.
 * 3. The owner may wait for `finished`, or plan at `aborted` with the actions in flight shown as
 *    pending, and start the new plan at once. Then nothing new touches an instance that still has
 *    a left-over in flight, and a left-over that does what the new plan wants is taken over.
 * 4. Only an answer that carries the key of an action in flight counts. The key holds term and
 *    transition, so an answer to an earlier DC is never mistaken for one to this.
 * 5. A node's LRM keeps the action's timeout. The DC waits that long and a margin, then the action
 *    has failed and the owner learns that the node did not answer.
 */

/** Walks one transition graph at a time. Pure: see `Machine`. */
export class TransitionRunner implements Machine<RunnerInput, RunnerOutput> {
  readonly #options: RunnerOptions;
  readonly #flights = new FlightTable();
  readonly #superseded = new SupersededWork();
  /** What operations of superseded transitions led to: handed out before anything else. */
  #owed: SupersededAction[] = [];
  #transition: Transition | undefined;
  readonly #outputs: RunnerOutput[] = [];

  constructor(options: Partial<RunnerOptions> = {}) {
    this.#options = { ...DEFAULT_OPTIONS, ...options };
  }

  /** Neither a transition nor a left-over of one. */
  get isIdle(): boolean {
    return this.#transition === undefined && this.#flights.isEmpty;
  }

  /** A transition is under way, be it only to its end. What an earlier one left does not count. */
  get isWalking(): boolean {
    return this.#transition !== undefined;
  }

  /** What was handed out and is not answered yet, oldest first. */
  inFlight(): readonly InFlightAction[] {
    return this.#flights.snapshot();
  }

  /** Whether an answer to this key is waited for. */
  awaits(key: string): boolean {
    return this.#flights.get(key) !== undefined;
  }

  nextDeadline(): Instant | undefined {
    return this.#flights.nextDeadline();
  }

  step(now: Instant, input: RunnerInput): readonly RunnerOutput[] {
    this.#handle(input);
    this.#expire(now);
    this.#pump(now);
    return this.#outputs.splice(0);
  }

  #handle(input: RunnerInput): void {
    switch (input.kind) {
      case "start":
        this.#start(input);
        break;
      case "result":
        this.#onResult(input.result);
        break;
      case "done":
        this.#onDone(input.key, input.node, input.ok, input.detail);
        break;
      case "fence-result":
        this.#onFenceResult(input.key, input.ok, input.detail);
        break;
      case "node-lost":
        this.#onNodeLost(input.node);
        break;
      case "abort":
        this.#abort(input.reason, input.priority ?? Number.POSITIVE_INFINITY, true);
        break;
      case "limits":
        if (this.#transition !== undefined) this.#transition.limits = input.limits;
        break;
      case "reset":
        this.#transition = undefined;
        this.#flights.clear();
        this.#superseded.clear();
        break;
      case "tick":
        break;
    }
  }

  #start(input: Extract<RunnerInput, { kind: "start" }>): void {
    const superseded = this.#transition;
    this.#superseded.leave(superseded, this.#flights.all());
    if (superseded !== undefined) {
      this.#note("debug", "transition-superseded", `transition ${superseded.id} is superseded`);
    }
    this.#transition = newTransition(input);
  }

  // --- answers ---

  #onResult(result: OperationResult): void {
    // A pending record only says that the LRM has begun.
    if (result.record.status === -1) return;
    const flight = this.#take(result.key, result.node);
    if (flight === undefined) return;
    if (result.refused !== undefined) {
      this.#failFlight(flight, `refused: ${result.refused}`);
      return;
    }
    const { rc, status } = result.record;
    if (isSuccess(flight.action, result.record)) this.#succeed(flight);
    else this.#failFlight(flight, describeOutcome(flight.action, result.record), { rc, status });
  }

  #onDone(key: string, node: string, ok: boolean, detail: string | undefined): void {
    const flight = this.#take(key, node);
    if (flight === undefined) return;
    if (ok) this.#succeed(flight);
    else this.#failFlight(flight, detail ?? "refused");
  }

  #onFenceResult(key: string, ok: boolean, detail: string | undefined): void {
    const flight = this.#take(key, undefined);
    if (flight === undefined) return;
    if (ok) this.#succeed(flight);
    // The node that does it learns the result.
    else this.#failFlight(flight, detail ?? "fencing failed", undefined, "debug");
  }

  /** The flight that this key answers, taken out of the table. */
  #take(key: string, node: string | undefined): Flight | undefined {
    const flight = this.#flights.get(key);
    if (flight === undefined) {
      this.#note("debug", "stale-result", `an answer to ${key}, which nobody waits for`);
      return undefined;
    }
    if (node !== undefined && flight.action.node !== node) {
      this.#note("warn", "misplaced-result", `${node} answered ${key}, which it was not asked`);
      return undefined;
    }
    this.#flights.remove(key);
    return flight;
  }

  /**
   * A left-over that ends has changed what the plan was made on. What waited for it may be wrong now
   * (its instance runs elsewhere than the plan thinks), so a new plan is made.
   */
  #succeed(flight: Flight): void {
    if (flight.graphId !== undefined) {
      this.#transition?.walk.complete(flight.graphId);
      return;
    }
    this.#owed.push(...this.#superseded.succeeded(flight.key));
    if (!CHANGES_NOTHING.has(flight.action.operation)) {
      this.#abort(`${describeAction(flight.action)} ended`, Number.POSITIVE_INFINITY, true);
    }
  }

  #failFlight(
    flight: Flight,
    detail: string,
    code?: { rc: number; status: number },
    level?: NoteLevel,
  ): void {
    this.#flights.remove(flight.key);
    this.#superseded.failed(flight.key);
    this.#failAction(flight, detail, code, level);
  }

  #failAction(
    { action, graphId, key }: Pick<Flight, "action" | "graphId" | "key">,
    detail: string,
    code?: { rc: number; status: number },
    level: NoteLevel = "warn",
  ): void {
    const transition = this.#transition;
    const { reason, isFinding } = whyAborted(action, code?.rc);
    const told = { key, ...(action.node === undefined ? {} : { node: action.node }) };
    if (isFinding) this.#note("info", "probe-found", `${reason}: a new plan is made`, told);
    else this.#note(level, "action-failed", `${describeAction(action)} failed: ${detail}`, told);
    if (transition === undefined) return;
    if (graphId !== undefined) {
      transition.walk.fail(graphId);
      transition.failed.push({
        actionId: graphId,
        key,
        ...(action.node === undefined ? {} : { node: action.node }),
        ...(action.resource === undefined ? {} : { resource: action.resource }),
        operation: action.operation,
        intervalMs: action.intervalMs,
        ...code,
        detail,
      });
    }
    this.#abort(reason, action.priority + 1, false);
  }

  // --- what ends a transition early ---

  #onNodeLost(node: string): void {
    const detail = `node ${node} was lost`;
    let touched = false;
    this.#superseded.nodeLost(node);
    for (const flight of this.#flights.all()) {
      // Fencing a node doesn't need its help.
      if (flight.action.kind === "fence" || flight.action.node !== node) continue;
      touched = true;
      this.#failFlight(flight, detail);
    }
    const transition = this.#transition;
    if (transition === undefined) return;
    for (const action of transition.walk.notStarted()) {
      if (action.node !== node || action.kind === "fence" || action.kind === "pseudo") continue;
      touched = true;
      const key = this.#key(transition, action);
      this.#failAction({ action, graphId: action.id, key }, detail);
    }
    if (touched) this.#abort(detail, Number.POSITIVE_INFINITY, false);
  }

  #abort(reason: string, priority: number, fromOutside: boolean): void {
    const transition = this.#transition;
    if (transition === undefined) return;
    transition.abortedFromOutside ||= fromOutside;
    const before = transition.abortPriority;
    if (before !== undefined && priority <= before) return;
    transition.abortPriority = priority;
    transition.walk.narrow((action) => mayStart(transition, action));
    if (before !== undefined) return;
    transition.abortReason = reason;
    const waitingFor = this.#flights.all().map((flight) => describeAction(flight.action));
    this.#outputs.push({ kind: "aborted", transitionId: transition.id, reason, waitingFor });
  }

  #expire(now: Instant): void {
    for (const flight of this.#flights.all()) {
      if (flight.deadline > now) continue;
      const { action, key } = flight;
      this.#failFlight(flight, "no answer in time");
      if (action.kind !== "fence" && action.node !== undefined) {
        this.#outputs.push({ kind: "unanswered", key, node: action.node, action });
      }
    }
  }

  // --- handing out ---

  #pump(now: Instant): void {
    for (const owed of this.#owed.splice(0)) this.#handOutOwed(now, owed);
    const transition = this.#transition;
    if (transition === undefined) return;
    const isFree = (action: PlanAction) => !this.#superseded.isToWait(action);
    const choose = (lane: readonly PlanAction[]) =>
      this.#flights.worthTrying(lane, transition.limits, isFree);
    let progress = true;
    while (progress) {
      progress = false;
      for (const action of transition.walk.ready(choose)) {
        // One before it may have failed at once.
        if (!mayStart(transition, action)) continue;
        progress = this.#tryStart(now, transition, action) || progress;
      }
    }
    this.#finishIfDone(transition);
  }

  /** Whether the graph got further at once (what is handed out gets further when it is answered). */
  #tryStart(now: Instant, transition: Transition, action: PlanAction): boolean {
    const { walk } = transition;
    if (action.kind === "pseudo") {
      walk.start(action.id);
      walk.complete(action.id);
      return true;
    }
    const adopted = this.#flights.adoptable(action);
    if (adopted !== undefined) {
      walk.start(action.id);
      adopted.graphId = action.id;
      this.#superseded.remove(adopted.key);
      return false;
    }
    if (this.#flights.isHeld(action) || this.#superseded.isToWait(action)) return false;
    if (!this.#flights.hasRoom(action, transition.limits)) return false;
    walk.start(action.id);
    return this.#handOut(now, transition, action);
  }

  #handOutOwed(now: Instant, owed: SupersededAction): void {
    const { transition, action } = owed;
    const key = this.#key(transition, action);
    this.#handOut(now, transition, action);
    const flight = this.#flights.get(key);
    if (flight === undefined) return;
    flight.graphId = undefined;
    this.#superseded.add(key, owed);
  }

  #handOut(now: Instant, transition: Transition, planned: PlanAction): boolean {
    const action = this.#options.timed(planned);
    const key = this.#key(transition, action);
    if (action.kind === "fence") return this.#handOutFence(now, action, key);
    const { term, startFailureIsFatal } = transition;
    const command = buildCommand(action, { key, term, startFailureIsFatal });
    if (command === undefined || action.node === undefined) {
      this.#failAction(
        { action, graphId: action.id, key },
        "the plan does not say what to run, or where",
      );
      return true;
    }
    this.#outputs.push({ kind: "dispatch", node: action.node, actionId: action.id, command });
    if (!isAnswered(command)) {
      transition.walk.complete(action.id);
      return true;
    }
    const deadline = now + longestAnswer(action) + this.#options.marginMs;
    const migrationTarget = transition.migrationStops.get(action.id);
    this.#flights.add({ key, action, since: now, deadline, graphId: action.id, migrationTarget });
    return false;
  }

  #key(transition: Transition, action: PlanAction): string {
    return operationKey(this.#options.origin, transition.term, transition.id, action.id);
  }

  #handOutFence(now: Instant, action: PlanAction, key: string): boolean {
    const order = fenceOrder(action);
    if (order === undefined) {
      this.#failAction(
        { action, graphId: action.id, key },
        "the plan does not say whom to fence, or how",
      );
      return true;
    }
    this.#outputs.push({ kind: "fence", key, actionId: action.id, ...order });
    const deadline = now + this.#options.fenceDeadlineMs;
    this.#flights.add({ key, action, since: now, deadline, graphId: action.id });
    return false;
  }

  #finishIfDone(transition: Transition): void {
    if (this.#flights.hasOwn()) return;
    const { walk, abortPriority } = transition;
    if (walk.hasReady) return;
    if (!walk.isDone && abortPriority === undefined) {
      this.#note("error", "graph-stalled", `transition ${transition.id} waits for itself`);
    }
    this.#transition = undefined;
    this.#outputs.push(finished(transition));
  }

  #note(...told: Parameters<typeof note>): void {
    this.#outputs.push(note(...told));
  }
}
