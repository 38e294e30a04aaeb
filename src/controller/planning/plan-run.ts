import { errorText } from "../../core/error-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { doSlice, inOneGo, type Work } from "../../policy/state/work.ts";
import type { CoordinatorContext, Planner } from "../contracts/coordinator-ports.ts";

type Planners = Pick<CoordinatorContext, "planner" | "slicedPlanner">;

/** The number of stack lines reported for an exception. */
const STACK_LINES = 6;

/** An exception from the policy engine, with its first occurrence and its count. */
export interface PlanProblem {
  readonly message: string;
  readonly where: readonly string[];
  readonly since: WallTime;
  readonly times: number;
}

/**
 * Computes a plan in slices. With a thousand resources, planning takes several hundred milliseconds, which must
 * not delay requests and messages. A small cluster needs one slice. Each restart doubles the slice length, so that
 * planning finishes even on a busy cluster.
 *
 * A bug in the engine must not take down the daemon or its resources, so all exceptions are caught here. `problem`
 * describes the last one until a plan succeeds.
 */
export class PlanRun {
  #work: Work<Plan> | undefined;
  #disturbances = 0;
  #wall: WallTime = 0;
  #problem: PlanProblem | undefined;

  get underWay(): boolean {
    return this.#work !== undefined;
  }

  /** The reason why the last plan failed, if it did. */
  get problem(): PlanProblem | undefined {
    return this.#problem;
  }

  /** Begins a plan and abandons any in progress, whose inputs are outdated. */
  begin({ planner, slicedPlanner }: Planners, input: Parameters<Planner>): void {
    this.#disturbances = this.underWay ? this.#disturbances + 1 : 0;
    this.#wall = input[2];
    this.#work = this.#guarded(() => slicedPlanner?.(...input) ?? inOneGo(() => planner(...input)));
  }

  /** Abandons the plan in progress. */
  drop(): void {
    this.#work = undefined;
  }

  /** Runs the next slice; returns the plan once it is complete. */
  proceed(): Plan | undefined {
    const work = this.#work;
    if (work === undefined) return undefined;
    const slice = this.#guarded(() => doSlice(work, 2 ** this.#disturbances));
    if (slice?.done === false) return undefined;
    this.#work = undefined;
    if (slice !== undefined) this.#problem = undefined;
    return slice?.value;
  }

  #guarded<T>(act: () => T): T | undefined {
    try {
      return act();
    } catch (error) {
      const message = errorText(error);
      const before = this.#problem;
      const where =
        error instanceof Error ? (error.stack ?? "").split("\n", STACK_LINES).slice(1) : [];
      this.#problem =
        before?.message === message
          ? { ...before, times: before.times + 1 }
          : { message, where, since: this.#wall, times: 1 };
      return undefined;
    }
  }
}
