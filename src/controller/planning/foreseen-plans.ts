import type { Plan } from "../../model/reports/plan.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/**
 * The plans for the loss of each node, computed while the cluster is idle. Planning is deterministic, so a
 * precomputed plan is valid until its inputs change. A failover then need not wait for a large plan.
 */
export class ForeseenPlans {
  readonly #plans = new Map<string, Plan>();
  #state = 0;
  /** The plan for the loss that has just occurred. */
  next: Plan | undefined;

  /** A counter that changes whenever the planner's inputs do. */
  get state(): number {
    return this.#state;
  }

  /** Invalidates all plans. */
  outdate(): void {
    this.#state += 1;
    this.#plans.clear();
    this.next = undefined;
  }

  /** Stores the plan for the loss of a node, unless the inputs have changed since `state`. */
  keep(node: string, plan: Plan, state: number): void {
    if (state === this.#state) this.#plans.set(node, plan);
  }

  /** The plan for this view change; undefined if none was precomputed for it. */
  without(
    [lost, ...more]: readonly string[],
    joined: readonly string[],
    status: Pick<CollectedStatus, "departure">,
  ): Plan | undefined {
    if (more.length + joined.length > 0) return undefined;
    // Only the connectivity between members has changed.
    if (lost === undefined) return this.next;
    return status.departure(lost) === "lost" ? this.#plans.get(lost) : undefined;
  }

  /** Returns and clears `next`. */
  take(): Plan | undefined {
    const plan = this.next;
    this.next = undefined;
    return plan;
  }
}
