import type { Millis } from "../../core/units.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import type { Feature } from "../../model/cluster/feature.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { propertyOf } from "../settings/cluster-properties.ts";
import { arbitrationSettings } from "../settings/quorum-policy.ts";

/*
 * Standing orders: what a member is to start by itself when exactly one other member is lost.
 *
 * Theory of operation:
 *
 *     DC                                             member
 *      │ all is calm: what each single loss leads to    │
 *      ├── standing (id, orders) ──────────────────────►│ holds them, may not act yet
 *      │◄────────────────────────── standing-held (id) ─┤ every second
 *      ├── standing-lease (id) ────────────────────────►│ may act for the length of the lease
 *      │ something has changed: it plans nothing yet    │
 *      ├── standing (id + 1, none) ────────────────────►│ holds none
 *      │◄────────────────────── standing-held (id + 1) ─┤
 *      │ plans                                          │
 *
 * 1. An order says what the plan for that loss starts first on that member (`first-starts.ts`). It holds for one
 *    view, one CIB, one term and one revision of the member's own status; any other makes it void.
 * 2. A member acts by it only in a view that is that of the order without the lost node, with a majority of all
 *    votes or as the last one of a cluster that ignores quorum. It waits until no member hears the lost node, and
 *    until that has had its time to let go, by the rules that hold for the DC. Rule 1 holds during that wait too.
 * 3. The DC plans nothing as long as a member may act by itself. So it never starts elsewhere what a member
 *    is about to start, and what a member has started is in the status that the next plan is made from.
 * 4. A member that does not answer is waited for until its lease is over. The member counts it from before
 *    it asked, the DC from when it answered, so the DC's end is the later one.
 * 5. A member tells a DC that has just been elected of orders that it is about to carry out, before it tells its status.
 * 6. Orders that became void by a change that needed no plan are given anew when their holder asks.
 */

export const STANDING: Feature = "standing-checked";

/** The id of orders that another DC gave. */
export const UNKNOWN_ID = 0;

/** A member asks so often whether its orders still hold. */
export const ASK_MS: Millis = 1_000;

/**
 * The DC may be lost right after it has answered, or right before it would: what is left of the lease then must do
 * for detection (four intervals at most) and for the time to let go (two and a half at most).
 */
const LEASE_INTERVALS = 8;

/** Two clocks never drift apart by more than that share. */
const DRIFT = 0.1;

/** How long a member may act after it has asked. */
export function leaseMs(node: NodeFacts): Millis {
  return ASK_MS + LEASE_INTERVALS * node.definition.messaging.advertIntervalMs;
}

/** How long the DC waits for a member that it has allowed to act. */
export function waitMs(node: NodeFacts): Millis {
  return leaseMs(node) * (1 + DRIFT);
}

/** Whether the definition wants standing orders. Fencing takes longer than what they save. */
export function wantsStandingOrders(node: NodeFacts): boolean {
  const { policy, choices } = node.definition;
  const text = propertyOf(policy, "standing-orders");
  return !choices.fencingEnabled && parseBoolean(text) !== false;
}

/**
 * Whether the one node that is left continues without quorum and without asking a tie-breaker. It coordinates itself
 * then, so nobody plans beside its orders.
 */
export function goesOnAlone({ definition }: NodeFacts, members: readonly string[]): boolean {
  const isIgnored = definition.choices.noQuorumPolicy === "ignore";
  return members.length === 1 && isIgnored && arbitrationSettings(definition).means === undefined;
}
