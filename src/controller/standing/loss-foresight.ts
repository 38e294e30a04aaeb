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
import { goesOnAlone, wantsStandingOrders } from "./standing-order.ts";

/** What follows a transition at once, such as announcements and first checks, has arrived by then. */
const CALM_MS: Millis = 200;

/** Says when all has been calm for long enough to look ahead. */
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
  /** The others have quorum then. */
  readonly quorate: boolean;
}

/**
 * All is calm: the DC works out what the loss of each node that runs something would lead to, one after the
 * other and only as long as nothing changes. Where nodes are fenced the power controller takes longer than
 * any plan.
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
    // Its own loss is for the others to see to, by their standing orders.
    if (name === node.self && !givesOrders) return [];
    if (!busy.has(name) || leftActiveOn(node, status, name).length > 0) return [];
    const quorate = isQuorateWithout(node, store, status, name);
    const others = members.filter((other) => other !== name);
    return quorate || (givesOrders && goesOnAlone(node, others)) ? [{ name, quorate }] : [];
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
  // Without quorum the plan is that of an acting coordinator.
  const input: typeof asked = [
    policy,
    withoutNode(status, lost.name, lost.quorate),
    wall,
    { ...options, wary: !lost.quorate },
  ];
  node.events.add("questions", { kind: "ask", input, answer });
}
