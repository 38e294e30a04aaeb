import type { Instant, Millis } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { CalmInput } from "../contracts/machine-inputs.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { leftActiveOn } from "../planning/left-active.ts";
import { isQuorateWithout, withoutNode } from "../planning/what-if-plans.ts";
import { type IssuedOrders, issueOrders } from "./issued-orders.ts";
import { continuesAlone, wantsStandingOrders } from "./standing-order.ts";

/** The immediate effects of a transition, such as announcements and first checks, arrive within this time. */
const CALM_MS: Millis = 200;

/** Signals when the cluster has been idle for long enough to precompute plans. */
export class Foresight {
  #dueAt: Instant | undefined;

  nextDeadline(): Instant | undefined {
    return this.#dueAt;
  }

  step(now: Instant, { kind }: CalmInput): boolean {
    if (kind === "settled") this.#dueAt = now + CALM_MS;
    if (this.#dueAt === undefined || now < this.#dueAt) return false;
    this.#dueAt = undefined;
    return true;
  }
}

interface Loss {
  readonly name: string;
  /** Whether the remaining nodes have quorum. */
  readonly quorate: boolean;
}

/**
 * Precomputes the plan for the loss of each node that runs resources, one at a time, until anything changes. This
 * is skipped with fencing, which takes longer than any plan.
 */
export function foreseeLosses(
  node: ThisNode,
  store: ReplicatedCib,
  coordinator: Coordinator,
  issued: IssuedOrders,
): void {
  const { plan, status, foreseen } = coordinator;
  if (!isDc(node) || !coordinator.settled) return;
  if (plan === undefined || node.definition.choices.fencingEnabled) return;
  const busy = new Set(plan.placements.flatMap(({ next }) => next.nodes));
  const members = status.memberNames();
  const givesOrders = wantsStandingOrders(node);
  const losses = members.flatMap((name) => {
    // The plan for the DC's own loss is useful only for standing orders.
    if (name === node.self && !givesOrders) return [];
    if (!busy.has(name) || leftActiveOn(node, status, name).length > 0) return [];
    const quorate = isQuorateWithout(node, store, status, name);
    const others = members.filter((other) => other !== name);
    return quorate || (givesOrders && continuesAlone(node, others)) ? [{ name, quorate }] : [];
  });
  foreseeNext(node, coordinator, issued, losses, foreseen.state);
}

function foreseeNext(
  node: ThisNode,
  coordinator: Coordinator,
  issued: IssuedOrders,
  losses: readonly Loss[],
  state: number,
): void {
  const [lost, ...more] = losses;
  const asked = state === coordinator.foreseen.state ? coordinator.inputFor({}) : undefined;
  if (asked === undefined) return;
  if (lost === undefined) {
    issueOrders(node, coordinator, issued, coordinator.foreseen.plans);
    return;
  }
  const [policy, status, wall, options] = asked;
  const answer = (plan: Plan | undefined): void => {
    if (plan === undefined || state !== coordinator.foreseen.state) return;
    coordinator.foreseen.keep(lost.name, plan, state);
    foreseeNext(node, coordinator, issued, more, state);
  };
  // Without quorum, the plan is that of an acting DC.
  const input: typeof asked = [
    policy,
    withoutNode(status, lost.name, lost.quorate),
    wall,
    { ...options, wary: !lost.quorate },
  ];
  node.events.add("questions", { kind: "ask", input, answer });
}
