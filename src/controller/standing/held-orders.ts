import { note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { OperationRequest } from "../../model/agents/operation.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, StandingMessage, StandingOrders } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { LeaveSequence } from "../leadership/leave-sequence.ts";
import { noQuorumPolicyOf } from "../peers/effective-policy.ts";
import type { Peers } from "../peers/peers.ts";
import { isPlainMajority } from "../settings/quorum-policy.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { ASK_MS, continuesAlone, leaseMs, UNKNOWN_ID } from "./standing-order.ts";

/** The log event that lists a node's standing orders. */
const ORDERS_HELD = "standing-orders-held";

interface Held {
  readonly id: number;
  readonly orders: StandingOrders;
}

/** The starts for a loss that matches the orders exactly. */
export interface DueStarts extends Pick<StandingOrders, "cibIndex" | "revision"> {
  readonly lost: string;
  readonly starts: readonly OperationRequest[];
}

/** Due starts with the end of the lease that permits them. */
export interface AllowedStarts extends Pick<DueStarts, "lost" | "starts"> {
  readonly allowedUntil: Instant;
}

/** The standing orders that this node holds, and their lease. */
export class HeldOrders {
  #held: Held | undefined;
  #leaseUntil: Instant = Number.NEGATIVE_INFINITY;
  #askAt: Instant | undefined;
  #due: DueStarts | undefined;

  get due(): DueStarts | undefined {
    return this.#due;
  }

  /** The starts by lost node. */
  get starts(): StandingOrders["starts"] {
    return this.#held?.orders.starts ?? {};
  }

  hold(held: Held): void {
    this.#clear();
    this.#held = held;
  }

  drop(): void {
    this.#clear();
  }

  /** Ends the lease after a local pause. The DC must confirm the orders again. */
  paused(): void {
    this.#due = undefined;
    this.#leaseUntil = Number.NEGATIVE_INFINITY;
  }

  #clear(): void {
    this.#held = undefined;
    this.#due = undefined;
    this.#askAt = undefined;
    this.#leaseUntil = Number.NEGATIVE_INFINITY;
  }

  /**
   * Drops the orders when a DC requests the status. That DC is new or had lost this node, and may not know of
   * them. Due starts remain until a DC withdraws them.
   */
  collected(by: Coordination): void {
    this.#held = undefined;
    this.#askAt = undefined;
    if (by.acting) this.#clear();
  }

  /** Schedules the next lease request, and returns the id of the orders to renew. */
  ask(now: Instant): number | undefined {
    this.#askAt = this.#held === undefined ? undefined : now + ASK_MS;
    return this.#held?.id;
  }

  isToAsk(now: Instant): boolean {
    return this.#askAt !== undefined && this.#askAt <= now;
  }

  allowed(id: number, until: Instant): void {
    if (this.#held?.id === id) this.#leaseUntil = Math.max(this.#leaseUntil, until);
  }

  isAllowed(now: Instant): boolean {
    return now < this.#leaseUntil;
  }

  /**
   * Handles a view change. Any change other than the expected loss invalidates the orders, as does a second change
   * before they are executed.
   */
  viewed(view: View): void {
    const held = this.#held;
    const { joined, lost } = view;
    const isSameView = joined.length === 0 && lost.length === 0;
    if (isSameView && view.quorum.quorate) return;
    const isDue = this.#due === undefined && held !== undefined && isForeseen(held.orders, view);
    const name = lost[0]?.node ?? "";
    const starts = isDue ? (held.orders.starts[name] ?? []) : [];
    this.#held = undefined;
    this.#askAt = undefined;
    this.#due = undefined;
    if (held === undefined || starts.length === 0) return;
    const { cibIndex, revision } = held.orders;
    this.#due = { lost: name, starts, cibIndex, revision };
  }

  /** Whether the due starts are still valid, given the lease, the CIB and this node's status. */
  isCurrent(now: Instant, cibIndex: number, revision: number): boolean {
    return (
      this.isAllowed(now) && this.#due?.cibIndex === cibIndex && this.#due.revision === revision
    );
  }

  /** Returns the due starts and clears the orders. */
  take(): AllowedStarts | undefined {
    const due = this.#due && { ...this.#due, allowedUntil: this.#leaseUntil };
    this.#clear();
    return due;
  }

  nextDeadline(now: Instant): Instant | undefined {
    return earliest([this.#askAt, this.#due && this.isAllowed(now) ? this.#leaseUntil : undefined]);
  }
}

/** Whether exactly one node has fallen silent and nothing else has changed. */
function isForeseen(
  { members }: StandingOrders,
  { joined, lost, peers, members: names }: View,
): boolean {
  const [gone, ...more] = lost;
  if (gone?.reason !== "silent" || joined.length + more.length > 0) return false;
  if (members[gone.node] !== gone.incarnation) return false;
  if (names.length + 1 !== Object.keys(members).length) return false;
  return peers.every(({ name, incarnation }) => members[name] === incarnation);
}

/** Handles standing orders and leases from the DC. */
export function handleStandingOrders(
  node: ThisNode,
  executor: OrderExecutor,
  held: HeldOrders,
  from: string,
  message: Extract<StandingMessage, { t: "standing" | "standing-lease" }>,
): void {
  const { by, id } = message;
  // The DC repeats the message once this node follows it.
  if (executor.coordinator !== from || by.acting || by.term < executor.term) return;
  if (message.t === "standing-lease") {
    const isFirst = !held.isAllowed(node.now);
    held.allowed(id, message.at + leaseMs(node));
    if (isFirst) logHeld(node, held);
    return;
  }
  if (message.orders === undefined) held.drop();
  else held.hold({ id, orders: message.orders });
  held.ask(node.now);
  // The status is sent first, so that the DC sees the starts that have already begun.
  node.events.later(() => node.send(from, { t: "standing-held", by, id, at: node.now }));
}

function logHeld(node: ThisNode, held: HeldOrders): void {
  const orders = Object.entries(held.starts).map(([lost, requests]) => {
    return `${requests.map(({ resource }) => resource).join(", ")} if ${lost} is lost`;
  });
  if (orders.length === 0) return;
  node.out.push(note("debug", ORDERS_HELD, `this node would start ${orders.join("; ")}`));
}

/** Tells a DC that requests the status that this node may still start resources under standing orders. */
export function reportDueStarts(
  node: ThisNode,
  held: HeldOrders,
  from: string,
  by: Coordination,
): void {
  held.collected(by);
  if (held.due === undefined || by.acting) return;
  node.send(from, { t: "standing-held", by, id: UNKNOWN_ID, at: node.now });
}

/** Whether this node's membership permits it to execute standing orders. The orders themselves are not checked. */
export function mayActAlone(
  node: NodeFacts,
  peers: Peers,
  leave: LeaveSequence,
  activeDefinition: ActiveDefinition,
): boolean {
  const { view } = node;
  if (
    view === undefined ||
    leave.active ||
    activeDefinition.leftOutBy !== undefined ||
    !activeDefinition.committed
  )
    return false;
  if (view.quorum.quorate) return isPlainMajority(node, view.members);
  return (
    continuesAlone(node, view.members) &&
    noQuorumPolicyOf(node, peers, activeDefinition) === "ignore"
  );
}

/** Requests a renewal of the lease when it is due. Called after every step. */
export function askForLease(node: ThisNode, executor: OrderExecutor, held: HeldOrders): void {
  const { now } = node;
  const dc = executor.coordinator;
  if (!held.isToAsk(now)) return;
  const id = held.ask(now);
  if (id === undefined || dc === undefined) return;
  const by = { term: executor.term, acting: false };
  node.send(dc, { t: "standing-held", by, id, at: now });
}
