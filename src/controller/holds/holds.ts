import type { Instant } from "../../core/units.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Hold, HoldCode, HoldCodesOf } from "../../model/reports/hold-catalogue.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { withoutHeld } from "./held-actions.ts";
import type { HoldRules, Wait } from "./hold-rules.ts";
import { entriesOf, nextEnd } from "./hold-rules.ts";
import { type OrderPorts, WaitingOrders } from "./waiting-orders.ts";

interface HoldPorts<Facts> extends Omit<OrderPorts<Facts>, "rules"> {
  readonly rules: HoldRules<Facts>;
  readonly isSettled: () => boolean;
}

/** The actions that one hold has taken out of the last plan. */
interface HeldActions {
  readonly code: HoldCodesOf<"actions">;
  /** The plan as the earlier holds had left it. */
  readonly plan: Plan;
  readonly covered: readonly PlanAction[];
  /** The primitives of these actions and of those that depend on them. */
  readonly resources: readonly string[];
}

/**
 * Applies the holds of `hold-list.ts` on the coordinator, and reports them.
 *
 * A hold has no state, timer or trigger of its own. This part asks its function again after each step and at its
 * deadline, and has the coordinator plan when the wait has ended.
 */
export class Holds<Facts> {
  readonly orders: WaitingOrders<Facts>;
  readonly #node: ThisNode;
  readonly #rules: HoldRules<Facts>;
  readonly #facts: Facts;
  readonly #isSettled: () => boolean;
  #held: readonly HeldActions[] = [];
  #wasSuspended = false;

  constructor(node: ThisNode, ports: HoldPorts<Facts>) {
    const { rules, facts, isSettled } = ports;
    this.orders = new WaitingOrders(node, { ...ports, rules: rules.orders });
    this.#node = node;
    this.#rules = rules;
    this.#facts = facts;
    this.#isSettled = isSettled;
  }

  /** Whether no plan may be made now. */
  get suspendsPlanning(): boolean {
    return Object.values(this.#rules.planning).some((rule) => rule(this.#facts) !== undefined);
  }

  /** The planner's input with all restrictions. */
  prepare(status: ClusterStatus, policy: PolicyDefinition): ClusterStatus {
    return Object.values(this.#rules.input).reduce(
      (prepared, rule) => rule(this.#facts, policy)?.apply(prepared) ?? prepared,
      status,
    );
  }

  /** The part of a plan that may be carried out now; the same object if that is all of it. */
  restrict(whole: Plan): Plan {
    const held: HeldActions[] = [];
    let plan = whole;
    for (const [code, rule] of entriesOf(this.#rules.actions)) {
      const wait = rule(this.#facts, plan);
      const covered = wait === undefined ? [] : plan.actions.filter((each) => wait.covers(each));
      if (covered.length === 0) continue;
      const { rest, removed } = withoutHeld(plan, covered);
      const ids = removed.flatMap(({ resource }) => (resource ? resourceIdOf(resource) : []));
      held.push({ code, plan, covered, resources: [...new Set(ids)].sort() });
      plan = rest;
    }
    this.#held = held;
    return plan;
  }

  /** The holds in force on the coordinator. The first ones delay the most. */
  list(policy: PolicyDefinition): Hold[] {
    const { planning, coordinator, actions } = this.#rules;
    const facts = this.#facts;
    if (this.#node.by === undefined) return [];
    const suspending = this.#isSettled() ? [] : entriesOf({ ...planning, ...coordinator });
    return [
      ...suspending.flatMap(([code, rule]) => this.#hold(code, rule(facts))),
      ...this.#held.flatMap(({ code, plan, resources }) =>
        this.#hold(code, actions[code](facts, plan), resources),
      ),
      ...this.lasting(policy),
    ];
  }

  /** The holds that also apply to a cluster that has settled. */
  lasting(policy: PolicyDefinition): Hold[] {
    return entriesOf(this.#rules.input).flatMap(([code, rule]) => {
      const wait = rule(this.#facts, policy);
      return this.#hold(code, wait, wait?.resources);
    });
  }

  #hold(code: HoldCode, wait: Wait | undefined, resources?: readonly string[]): Hold[] {
    if (wait === undefined) return [];
    const { nodes, until } = wait;
    const leftMs =
      until === undefined ? undefined : Math.max(0, Math.round(until - this.#node.now));
    return [
      { code, nodes, ...(resources && { resources }), ...(leftMs !== undefined && { leftMs }) },
    ];
  }

  reconcile(): void {
    const { events } = this.#node;
    const isSuspended = this.#hasWork && this.suspendsPlanning;
    if (this.#hasWork && this.#wasSuspended && !isSuspended)
      events.add("coordinator", { kind: "tick" });
    this.#wasSuspended = isSuspended;
    if (!this.#hasWork) this.#held = [];
    const ended = this.#held.find(({ code, plan, covered }) => {
      const wait = this.#rules.actions[code](this.#facts, plan);
      return wait === undefined || !covered.every((action) => wait.covers(action));
    });
    if (ended === undefined) return;
    this.#held = [];
    const isGrace = ended.code === "GRACE_PERIOD" || ended.code === "OWN_GRACE";
    const wait = isGrace ? "the grace period" : `the hold ${ended.code}`;
    events.add("coordinator", { kind: "replan", reason: `${wait} has ended` });
  }

  nextDeadline(): Instant | undefined {
    if (!this.#hasWork) return undefined;
    const { planning, actions } = this.#rules;
    return nextEnd(this.#node.now, [
      ...Object.values(planning).map((rule) => rule(this.#facts)),
      ...this.#held.map(({ code, plan }) => actions[code](this.#facts, plan)),
    ]);
  }

  /** This node is the coordinator, and the cluster has not settled. */
  get #hasWork(): boolean {
    return this.#node.by !== undefined && !this.#isSettled();
  }
}
