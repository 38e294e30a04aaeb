import { assert } from "../core/assert.ts";
import type { PlanAction } from "../model/reports/plan.ts";
import { laneOf } from "./light-action.ts";

type ActionState = "waiting" | "ready" | "running" | "done" | "failed";

/**
 * Tracks the progress through one transition graph. An action is ready once all its predecessors
 * are done, so the successors of a failed action never become ready.
 */
export class GraphWalk {
  readonly #actions = new Map<number, PlanAction>();
  readonly #states = new Map<number, ActionState>();
  readonly #dependents = new Map<number, number[]>();
  readonly #missing = new Map<number, number>();
  /** Ready actions by lane, each in the order of `byUrgency`. */
  readonly #ready = new Map<string, PlanAction[]>();
  #isWanted: (action: PlanAction) => boolean = () => true;
  #open = 0;

  constructor(actions: readonly PlanAction[]) {
    for (const action of actions) {
      assert(!this.#actions.has(action.id), `action ${action.id} is in the graph twice`);
      this.#actions.set(action.id, action);
    }
    for (const action of actions) this.#enter(action);
    this.#open = actions.length;
  }

  #enter(action: PlanAction): void {
    const after = new Set(action.after);
    for (const id of after) {
      assert(this.#actions.has(id), `action ${action.id} waits for ${id}, which is not there`);
      const dependents = this.#dependents.get(id);
      if (dependents === undefined) this.#dependents.set(id, [action.id]);
      else dependents.push(action.id);
    }
    this.#missing.set(action.id, after.size);
    this.#states.set(action.id, "waiting");
    if (after.size === 0) this.#makeReady(action);
  }

  #makeReady(action: PlanAction): void {
    if (!this.#isWanted(action)) return;
    this.#states.set(action.id, "ready");
    const lane = this.#laneOf(action);
    lane.splice(lane.findLastIndex((other) => byUrgency(other, action) < 0) + 1, 0, action);
  }

  #takeReady(id: number): void {
    const action = this.#actions.get(id)!;
    const lane = this.#laneOf(action);
    lane.splice(lane.indexOf(action), 1);
  }

  #laneOf(action: PlanAction): PlanAction[] {
    const name = action.kind === "resource" ? laneOf(action) : "";
    const lane = this.#ready.get(name) ?? [];
    this.#ready.set(name, lane);
    return lane;
  }

  /**
   * Returns a copy of the ready actions, most urgent first. `choose` filters each lane, because
   * only a few of possibly tens of thousands of probes can run at a time.
   */
  ready(choose = (lane: readonly PlanAction[]) => lane): readonly PlanAction[] {
    return [...this.#ready.values()].flatMap((lane) => choose(lane)).sort(byUrgency);
  }

  get hasReady(): boolean {
    return [...this.#ready.values()].some((lane) => lane.length > 0);
  }

  /**
   * Permanently holds back the actions that `isWanted` rejects. Each call must be at least as
   * restrictive as the previous one.
   */
  narrow(isWanted: (action: PlanAction) => boolean): void {
    this.#isWanted = isWanted;
    for (const [name, lane] of this.#ready) {
      for (const action of lane) if (!isWanted(action)) this.#states.set(action.id, "waiting");
      this.#ready.set(name, lane.filter(isWanted));
    }
  }

  action(id: number): PlanAction | undefined {
    return this.#actions.get(id);
  }

  /** Whether every action has completed or failed. */
  get isDone(): boolean {
    return this.#open === 0;
  }

  /** The number of actions that wait or run. */
  get open(): number {
    return this.#open;
  }

  start(id: number): void {
    assert(this.#states.get(id) === "ready", `action ${id} started before it was ready`);
    this.#states.set(id, "running");
    this.#takeReady(id);
  }

  complete(id: number): void {
    this.#close(id, "done");
    for (const dependentId of this.#dependents.get(id) ?? []) {
      const missing = this.#missing.get(dependentId)! - 1;
      this.#missing.set(dependentId, missing);
      const dependent = this.#actions.get(dependentId)!;
      if (missing === 0 && this.#states.get(dependentId) === "waiting") this.#makeReady(dependent);
    }
  }

  fail(id: number): void {
    this.#close(id, "failed");
  }

  #close(id: number, state: "done" | "failed"): void {
    const before = this.#states.get(id);
    assert(before !== "done" && before !== "failed", `action ${id} ended twice`);
    this.#states.set(id, state);
    this.#open--;
    if (before === "ready") this.#takeReady(id);
  }

  /** Returns the direct and indirect successors of an action. */
  waitingFor(id: number): readonly PlanAction[] {
    const found = new Set<number>();
    const open = [id];
    while (open.length > 0) {
      for (const next of this.#dependents.get(open.pop()!) ?? []) {
        if (found.has(next)) continue;
        found.add(next);
        open.push(next);
      }
    }
    return [...found].map((each) => this.#actions.get(each)!);
  }

  /** Actions that are neither done nor failed nor running, by id. */
  notStarted(): readonly PlanAction[] {
    const left = [...this.#actions.values()].filter((action) => {
      const state = this.#states.get(action.id);
      return state === "waiting" || state === "ready";
    });
    return left.sort((a, b) => a.id - b.id);
  }
}

function byUrgency(a: PlanAction, b: PlanAction): number {
  return b.priority - a.priority || a.id - b.id;
}
