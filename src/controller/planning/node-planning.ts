import type { CoordinatorContext } from "../contracts/coordinator-ports.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { Announcing } from "./announcing.ts";
import { Coordinator } from "./coordinator.ts";
import { FailbackMemory } from "./failback-memory.ts";
import { GuardedLeftActive } from "./left-active-guarded.ts";
import { WhatIfPlans } from "./what-if-plans.ts";

/** The parts that plan on the DC and execute its orders on this node. */
export class Planning {
  readonly coordinator: Coordinator;
  readonly questions: WhatIfPlans;
  readonly executor: OrderExecutor;
  readonly failbacks = new FailbackMemory();
  readonly leftActive = new GuardedLeftActive();
  readonly announcing = new Announcing();

  constructor(context: CoordinatorContext, executor: OrderExecutor) {
    const coordinator = new Coordinator({ ...context, failbacks: this.failbacks });
    this.coordinator = coordinator;
    this.questions = new WhatIfPlans({
      planner: context.planner,
      slicedPlanner: context.slicedPlanner,
      get isPlanning() {
        return coordinator.isPlanning;
      },
    });
    this.executor = executor;
  }
}
