import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { CoordinatorContext } from "../contracts/coordinator-ports.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { Foresight } from "../standing/loss-foresight.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { Announcing } from "./announcing.ts";
import { Coordinator } from "./coordinator.ts";
import { DrillSchedule, nextDrillLook } from "./drill-schedule.ts";
import { FailbackMemory } from "./failback-memory.ts";
import { WhatIfPlans } from "./what-if-plans.ts";

/** What is to run where: the plans of a coordinator, and how this node carries out its orders. */
export class Planning {
  readonly coordinator: Coordinator;
  readonly questions: WhatIfPlans;
  readonly member: OrderExecutor;
  readonly drills: DrillSchedule;
  readonly failbacks = new FailbackMemory();
  readonly foresight = new Foresight();
  readonly announcing = new Announcing();

  constructor(context: CoordinatorContext, member: OrderExecutor, timeZone?: () => string) {
    const coordinator = new Coordinator({ ...context, failbacks: this.failbacks });
    this.coordinator = coordinator;
    this.questions = new WhatIfPlans({
      planner: context.planner,
      slicedPlanner: context.slicedPlanner,
      get isPlanning() {
        return coordinator.isPlanning;
      },
    });
    this.member = member;
    this.drills = new DrillSchedule(timeZone);
  }

  nextDeadline(node: NodeFacts): Instant | undefined {
    return earliest([
      this.coordinator.nextDeadline(),
      this.questions.nextDeadline(),
      this.foresight.nextDeadline(),
      this.member.nextDeadline(),
      nextDrillLook(node, this.drills),
    ]);
  }
}
