import type { Plan } from "../../model/reports/plan.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/**
 * The plans that the loss of each other node would lead to, made while all was calm. A plan is a function of what is
 * known: as long as nothing of that changes, the one made beforehand is the one that would be made, and
 * a thousand resources need not be planned for while the client waits.
 */
export class ForeseenPlans {
  readonly #plans = new Map<string, Plan>();
  #state = 0;
  /** The plan for what has just happened. */
  next: Plan | undefined;

  /** Another number stands for another state of what plans are made from. */
  get state(): number {
    return this.#state;
  }

  /** By the node that is lost. */
  get plans(): ReadonlyMap<string, Plan> {
    return this.#plans;
  }

  /** Something has changed: none of them holds any more. */
  outdate(): void {
    this.#state += 1;
    this.#plans.clear();
    this.next = undefined;
  }

  /** What the loss of that node leads to, made from what was known in that state. */
  keep(node: string, plan: Plan, state: number): void {
    if (state === this.#state) this.#plans.set(node, plan);
  }

  /** The plan for the view that has lost and gained these; undefined: it is another case. */
  without(
    [lost, ...more]: readonly string[],
    joined: readonly string[],
    status: Pick<CollectedStatus, "departure">,
  ): Plan | undefined {
    if (more.length + joined.length > 0) return undefined;
    // Only what members hear has changed.
    if (lost === undefined) return this.next;
    return status.departure(lost) === "lost" ? this.#plans.get(lost) : undefined;
  }

  /** The next plan, where it is known; once. */
  take(): Plan | undefined {
    const plan = this.next;
    this.next = undefined;
    return plan;
  }
}
