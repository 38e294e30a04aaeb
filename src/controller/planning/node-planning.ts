import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { CoordinatorContext } from "../contracts/coordinator-ports.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { Announcing } from "./announcing.ts";
import { Coordinator } from "./coordinator.ts";
import { DrillSchedule, nextDrillCheck } from "./drill-schedule.ts";
import { FailbackMemory } from "./failback-memory.ts";
import { KeptRunning } from "./kept-running.ts";
import { SiteMemory } from "./site-memory.ts";
import { WhatIfPlans } from "./what-if-plans.ts";
import { WitnessDrain } from "./witness-drain.ts";

/** The parts that plan on the DC and execute its orders on this node. */
export class Planning {
  readonly coordinator: Coordinator;
  readonly questions: WhatIfPlans;
  readonly executor: OrderExecutor;
  readonly drills: DrillSchedule;
  readonly failbacks = new FailbackMemory();
  readonly kept = new KeptRunning();
  readonly witnesses = new WitnessDrain();
  readonly sites = new SiteMemory();
  readonly announcing = new Announcing();

  constructor(context: CoordinatorContext, executor: OrderExecutor, timeZone?: () => string) {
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
    this.drills = new DrillSchedule(timeZone);
  }

  nextDeadline(node: NodeFacts): Instant | undefined {
    return earliest([
      this.coordinator.nextDeadline(),
      this.questions.nextDeadline(),
      this.executor.nextDeadline(),
      nextDrillCheck(node, this.drills),
    ]);
  }
}
