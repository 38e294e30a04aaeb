import type { Instant, Millis } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { Coordinator } from "./coordinator.ts";
import { leftActiveOn } from "./left-active.ts";
import { isQuorateWithout, withoutNode } from "./what-if-plans.ts";

/** The immediate effects of a transition, such as announcements and first checks, arrive within this time. */
const CALM_MS: Millis = 200;

/**
 * On an idle DC: precomputes the plan for the loss of each other node that runs resources, one at a time, until
 * anything changes. This is skipped with fencing, which takes longer than any plan.
 */
export class LossForesight {
  readonly #node: ThisNode;
  readonly #store: ReplicatedCib;
  readonly #coordinator: Coordinator;
  /** The plan with which the cluster last settled. */
  #settledWith: Plan | undefined;
  #dueAt: Instant | undefined;

  constructor(node: ThisNode, store: ReplicatedCib, coordinator: Coordinator) {
    this.#node = node;
    this.#store = store;
    this.#coordinator = coordinator;
  }

  nextDeadline(): Instant | undefined {
    return this.#dueAt;
  }

  reconcile(): void {
    const node = this.#node;
    const { plan, settled, status, foreseen } = this.#coordinator;
    const isWanted = isDc(node) && settled && !node.definition.choices.fencingEnabled;
    if (!isWanted) this.#dueAt = undefined;
    if (!isWanted || plan === undefined) return;
    if (plan !== this.#settledWith) this.#dueAt = node.now + CALM_MS;
    this.#settledWith = plan;
    if (this.#dueAt === undefined || node.now < this.#dueAt) return;
    this.#dueAt = undefined;
    const busy = new Set(plan.placements.flatMap(({ next }) => next.nodes));
    const losses = status
      .memberNames()
      .filter((name) => name !== node.self && busy.has(name))
      .filter((name) => leftActiveOn(node, status, name).length === 0)
      .filter((name) => isQuorateWithout(node, this.#store, status, name));
    this.#planNext(losses, foreseen.state);
  }

  #planNext([lost, ...more]: readonly string[], state: number): void {
    const { foreseen } = this.#coordinator;
    if (lost === undefined || state !== foreseen.state) return;
    const asked = this.#coordinator.inputFor({});
    if (asked === undefined) return;
    const [policy, status, ...rest] = asked;
    const answer = (plan: Plan | undefined): void => {
      if (plan === undefined) return;
      foreseen.keep(lost, plan, state);
      this.#planNext(more, state);
    };
    const input: typeof asked = [policy, withoutNode(status, lost, true), ...rest];
    this.#node.events.add("questions", { kind: "ask", input, answer });
  }
}
