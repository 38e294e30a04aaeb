import type { Machine } from "../core/machine.ts";
import { type NoteLevel, note } from "../core/note.ts";
import type { Instant } from "../core/units.ts";
import type { OperationResult } from "../model/agents/operation.ts";
import type { PlanAction } from "../model/reports/plan.ts";
import { type Flight, FlightTable } from "./flight-table.ts";
import { describeAction, describeOutcome, isSuccess, whyAborted } from "./outcome.ts";
import { buildCommand, expectsReply, fenceOrder, operationKey, resultTimeout } from "./requests.ts";
import { DEFAULT_OPTIONS, type RunnerOptions } from "./runner-options.ts";
import { type SupersededAction, SupersededWork } from "./superseded-work.ts";
import {
  awaitsEarlier,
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
 *                        └────────► walking, with the actions in flight as leftovers
 *
 * 1. An action is dispatched once all its predecessors have succeeded and the limits allow it.
 * 2. A failure blocks the action's successors and aborts the transition: no action of the same or
 *    a lower priority starts any more (Pacemaker's abort_priority). Actions in flight complete,
 *    and peers are still notified of them, even after a new plan has begun.
 * 3. The owner may wait for `finished`. It may also plan at `aborted`, with the actions in flight
 *    shown as pending, and start the new plan at once. New actions then wait for leftovers of the
 *    same instance, and adopt a leftover that does the same work.
 * 4. A result counts only if it carries the key of an action in flight. The key contains the term
 *    and the transition, so a result meant for an earlier DC is never accepted.
 * 5. The node's LRM enforces the action's timeout. The DC waits for that timeout plus a margin,
 *    then fails the action and reports that the node did not answer.
 */

/** Walks one transition graph at a time. Pure: see `Machine`. */
export class TransitionRunner implements Machine<RunnerInput, RunnerOutput> {
  readonly #options: RunnerOptions;
  readonly #flights = new FlightTable();
  readonly #superseded = new SupersededWork();
  /** Follow-up actions of superseded transitions, which are dispatched first. */
  #owed: SupersededAction[] = [];
  #transition: Transition | undefined;
  readonly #outputs: RunnerOutput[] = [];

  constructor(options: Partial<RunnerOptions> = {}) {
    this.#options = { ...DEFAULT_OPTIONS, ...options };
  }

  /** Whether there is neither a transition nor a leftover. */
  get isIdle(): boolean {
    return this.#transition === undefined && this.#flights.isEmpty;
  }

  /** Whether a transition is running or draining. Leftovers do not count. */
  get isWalking(): boolean {
    return this.#transition !== undefined;
  }

  /** The number of actions of the transition that wait or run; undefined without one. */
  get openActions(): number | undefined {
    return this.#transition?.walk.open;
  }

  /** Returns the actions in flight, oldest first. */
  inFlight(): readonly InFlightAction[] {
    return this.#flights.snapshot();
  }

  /** Whether the transition has yet to begin such an action. */
  intends(isWanted: (action: PlanAction) => boolean): boolean {
    return this.#transition?.walk.notStarted().some(isWanted) ?? false;
  }

  /** Whether the action with this key is in flight. */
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

  // --- results ---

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
    const { operation, intervalMs } = flight.action;
    // A node that is just joining may refuse its first probes. The next plan repeats them.
    const level = operation === "monitor" && intervalMs === 0 ? "info" : "warn";
    if (ok) this.#succeed(flight);
    else this.#failFlight(flight, detail ?? "refused", undefined, level);
  }

  #onFenceResult(key: string, ok: boolean, detail: string | undefined): void {
    const flight = this.#take(key, undefined);
    if (flight === undefined) return;
    if (ok) this.#succeed(flight);
    // The node that executes the fencing reports the result.
    else this.#failFlight(flight, detail ?? "fencing failed", undefined, "debug");
  }

  /** Removes and returns the flight with this key. */
  #take(key: string, node: string | undefined): Flight | undefined {
    const flight = this.#flights.get(key);
    if (flight === undefined) {
      this.#note("debug", "stale-result", `an answer to ${key}, which is not in flight`);
      return undefined;
    }
    if (node !== undefined && flight.action.node !== node) {
      this.#note(
        "warn",
        "misplaced-result",
        `${node} answered ${key}, which was sent to another node`,
      );
      return undefined;
    }
    this.#flights.remove(key);
    return flight;
  }

  /**
   * A completed leftover changes the status that the plan was based on. Its instance may now run on
   * another node than the plan assumes, so the transition is aborted.
   */
  #succeed(flight: Flight): void {
    this.#transition?.succeeded.add(flight.key);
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
    const fields = { key, ...(action.node === undefined ? {} : { node: action.node }) };
    if (isFinding) this.#note("info", "probe-found", `${reason}: a new plan is made`, fields);
    else this.#note(level, "action-failed", `${describeAction(action)} failed: ${detail}`, fields);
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

  // --- aborts ---

  #onNodeLost(node: string): void {
    const detail = `node ${node} was lost`;
    let touched = false;
    this.#superseded.nodeLost(node);
    for (const flight of this.#flights.all()) {
      // Fencing does not depend on the target node.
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

  // --- dispatch ---

  #pump(now: Instant): void {
    for (const owed of this.#owed.splice(0)) this.#dispatchOwed(now, owed);
    const transition = this.#transition;
    if (transition === undefined) return;
    const isFree = (action: PlanAction) =>
      !this.#superseded.mustWait(action) && !awaitsEarlier(transition, action);
    const choose = (lane: readonly PlanAction[]) =>
      this.#flights.candidates(lane, transition.limits, isFree);
    let progress = true;
    while (progress) {
      progress = false;
      for (const action of transition.walk.ready(choose)) {
        // An earlier action in this loop may have failed immediately.
        if (!mayStart(transition, action)) continue;
        progress = this.#tryStart(now, transition, action) || progress;
      }
    }
    this.#finishIfDone(transition);
  }

  /** Returns true if the graph advanced immediately, without waiting for a result. */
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
    if (this.#flights.isHeld(action) || this.#superseded.mustWait(action)) return false;
    if (awaitsEarlier(transition, action)) return false;
    if (!this.#flights.hasRoom(action, transition.limits)) return false;
    walk.start(action.id);
    return this.#dispatch(now, transition, action);
  }

  #dispatchOwed(now: Instant, owed: SupersededAction): void {
    const { transition, action } = owed;
    const key = this.#key(transition, action);
    this.#dispatch(now, transition, action);
    const flight = this.#flights.get(key);
    if (flight === undefined) return;
    flight.graphId = undefined;
    this.#superseded.add(key, owed);
  }

  #dispatch(now: Instant, transition: Transition, planned: PlanAction): boolean {
    const action = this.#options.timed(planned);
    const key = this.#key(transition, action);
    if (action.kind === "fence") return this.#dispatchFence(now, action, key);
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
    if (!expectsReply(command)) {
      transition.walk.complete(action.id);
      return true;
    }
    const deadline = now + resultTimeout(action) + this.#options.marginMs;
    const migrationTarget = transition.migrationStops.get(action.id);
    this.#flights.add({ key, action, since: now, deadline, graphId: action.id, migrationTarget });
    return false;
  }

  #key(transition: Transition, action: PlanAction): string {
    return operationKey(this.#options.origin, transition.term, transition.id, action.id);
  }

  #dispatchFence(now: Instant, action: PlanAction, key: string): boolean {
    const order = fenceOrder(action);
    if (order === undefined) {
      this.#failAction(
        { action, graphId: action.id, key },
        "the plan gives no valid fencing target or operation",
      );
      return true;
    }
    this.#outputs.push({ kind: "fence", key, actionId: action.id, ...order });
    const deadline = now + this.#options.fenceDeadlineMs();
    this.#flights.add({ key, action, since: now, deadline, graphId: action.id });
    return false;
  }

  #finishIfDone(transition: Transition): void {
    if (this.#flights.hasOwn()) return;
    const { walk, abortPriority } = transition;
    if (walk.hasReady) return;
    if (!walk.isDone && abortPriority === undefined) {
      this.#note("error", "graph-stalled", `transition ${transition.id} has a dependency cycle`);
    }
    this.#transition = undefined;
    this.#outputs.push(finished(transition));
  }

  #note(...args: Parameters<typeof note>): void {
    this.#outputs.push(note(...args));
  }
}
