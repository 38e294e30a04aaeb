import type { Millis } from "../../core/units.ts";
import type { Feature } from "../../model/cluster/feature.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { arbitrationSettings } from "../settings/quorum-policy.ts";

/*
 * Standing orders: the starts that a member executes without the DC when exactly one other member is lost.
 *
 * Theory of operation:
 *
 *     DC                                             member
 *      │ idle: computes a plan for each single loss     │
 *      ├── standing (id, orders) ──────────────────────►│ holds them, may not act yet
 *      │◄────────────────────────── standing-held (id) ─┤ every second
 *      ├── standing-lease (id) ────────────────────────►│ may act for the length of the lease
 *      │ something has changed: it plans nothing yet    │
 *      ├── standing (id + 1, none) ────────────────────►│ holds none
 *      │◄────────────────────── standing-held (id + 1) ─┤
 *      │ plans                                          │
 *
 * 1. An order lists the member's first starts in the plan for that loss (`first-starts.ts`). It is valid for one
 *    view, one CIB, one term and one revision of the member's status.
 * 2. A member executes it only if its view is the order's view minus the lost node, and it has a majority of all
 *    votes or is the last node of a cluster that ignores quorum. Like the DC, it waits until no member hears the
 *    lost node and that node's release time has passed. Rule 1 also applies during that wait.
 * 3. The DC does not plan while a member has a lease. It therefore never starts a resource that a member is about
 *    to start, and the next plan sees the member's starts in its status.
 * 4. The DC waits for an unresponsive member until its lease ends. The member counts the lease from its request
 *    and the DC from its reply, so the lease ends later on the DC.
 * 5. A member reports the orders that it is about to execute to a new DC before it sends its status.
 * 6. Orders invalidated by a change that needed no plan are issued again at the next lease request.
 */

export const STANDING: Feature = "standing-checked";

/** The id of orders that another DC gave. */
export const UNKNOWN_ID = 0;

/** The interval at which a member renews its lease. */
export const ASK_MS: Millis = 1_000;

/**
 * The DC may be lost just before a renewal. The rest of the lease must then cover detection (at most four
 * intervals) and the release time (at most two and a half).
 */
const LEASE_INTERVALS = 8;

/** The assumed maximum relative drift between two clocks. */
const DRIFT = 0.1;

/** How long a member may act after it has asked. */
export function leaseMs(node: NodeFacts): Millis {
  return ASK_MS + LEASE_INTERVALS * node.definition.messaging.advertIntervalMs;
}

/** How long the DC waits for a member that it has allowed to act. */
export function waitMs(node: NodeFacts): Millis {
  return leaseMs(node) * (1 + DRIFT);
}

/** Whether standing orders are enabled. With fencing they are not, because it takes longer than they save. */
export function wantsStandingOrders(node: NodeFacts): boolean {
  const { policy, choices } = node.definition;
  return !choices.fencingEnabled && propertyOf(policy, "standing-orders");
}

/**
 * Whether a single remaining node continues without quorum or a tie-breaker. It then acts as its own DC, so no
 * other plan competes with its orders.
 */
export function continuesAlone({ definition }: NodeFacts, members: readonly string[]): boolean {
  const isIgnored = definition.choices.noQuorumPolicy === "ignore";
  return members.length === 1 && isIgnored && arbitrationSettings(definition).means === undefined;
}
