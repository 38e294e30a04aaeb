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
import type { Peers } from "../peers/peers.ts";
import { noQuorumPolicyOf } from "../peers/planning-gate.ts";
import { isPlainMajority } from "../settings/quorum-policy.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { ASK_MS, goesOnAlone, leaseMs, UNKNOWN_ID } from "./standing-order.ts";

/** The event of the note by which a node says what it would start. */
export const ORDERS_HELD = "standing-orders-held";

interface Held {
  readonly id: number;
  readonly orders: StandingOrders;
}

/** Exactly what the orders foresee has happened. */
export interface DueStarts extends Pick<StandingOrders, "cibIndex" | "revision"> {
  readonly lost: string;
  readonly starts: readonly OperationRequest[];
}

/** … and they may be begun until then. */
export interface AllowedStarts extends Pick<DueStarts, "lost" | "starts"> {
  readonly allowedUntil: Instant;
}

/** The standing orders that this node holds, and what it has done by them. */
export class HeldOrders {
  #held: Held | undefined;
  #leaseUntil: Instant = Number.NEGATIVE_INFINITY;
  #askAt: Instant | undefined;
  #due: DueStarts | undefined;

  get due(): DueStarts | undefined {
    return this.#due;
  }

  /** By the node that is lost. */
  get starts(): StandingOrders["starts"] {
    return this.#held?.orders.starts ?? {};
  }

  hold(held: Held): void {
    this.#clear();
    this.#held = held;
  }

  /** What is held is void. */
  drop(): void {
    this.#clear();
  }

  /** This node did not run for a while: it acts only once the DC has confirmed its orders again. */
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
   * A coordinator asks for the status: it is another one, or has lost sight of this node, and may not know what
   * is held here. What is due remains until a DC says otherwise.
   */
  collected(by: Coordination): void {
    this.#held = undefined;
    this.#askAt = undefined;
    if (by.acting) this.#clear();
  }

  /** Asks the DC whether the orders still hold; returns their id. */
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
   * The view has changed. Any change but the one that the orders foresee makes them void; so does the next one
   * before they are carried out.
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

  /** Whether what is due may still be done, with the CIB and this node's status as they are now. */
  isCurrent(now: Instant, cibIndex: number, revision: number): boolean {
    return (
      this.isAllowed(now) && this.#due?.cibIndex === cibIndex && this.#due.revision === revision
    );
  }

  /** What is to be started now; once. */
  take(): AllowedStarts | undefined {
    const due = this.#due && { ...this.#due, allowedUntil: this.#leaseUntil };
    this.#clear();
    return due;
  }

  nextDeadline(now: Instant): Instant | undefined {
    return earliest([this.#askAt, this.#due && this.isAllowed(now) ? this.#leaseUntil : undefined]);
  }
}

/** One node has fallen silent, and all else is as it was. */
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

/** Takes what the DC says of standing orders. */
export function standingOrdered(
  node: ThisNode,
  executor: OrderExecutor,
  held: HeldOrders,
  from: string,
  message: Extract<StandingMessage, { t: "standing" | "standing-lease" }>,
): void {
  const { by, id } = message;
  // It will say so again once this node serves it.
  if (executor.coordinator !== from || by.acting || by.term < executor.term) return;
  if (message.t === "standing-lease") {
    const isFirst = !held.isAllowed(node.now);
    held.allowed(id, message.at + leaseMs(node));
    if (isFirst) tellHeld(node, held);
    return;
  }
  if (message.orders === undefined) held.drop();
  else held.hold({ id, orders: message.orders });
  held.ask(node.now);
  // What was begun before is in the status that goes first.
  node.events.later(() => node.send(from, { t: "standing-held", by, id, at: node.now }));
}

function tellHeld(node: ThisNode, held: HeldOrders): void {
  const orders = Object.entries(held.starts).map(([lost, requests]) => {
    return `${requests.map(({ resource }) => resource).join(", ")} if ${lost} is lost`;
  });
  if (orders.length === 0) return;
  node.out.push(note("debug", ORDERS_HELD, `this node would start ${orders.join("; ")}`));
}

/** A coordinator is about to ask for the status: first it learns that this node may start something by itself. */
export function tellDueStarts(
  node: ThisNode,
  held: HeldOrders,
  from: string,
  by: Coordination,
): void {
  held.collected(by);
  if (held.due === undefined || by.acting) return;
  node.send(from, { t: "standing-held", by, id: UNKNOWN_ID, at: node.now });
}

/** As the member that it is now; what it holds is another matter. */
export function mayActAlone(
  node: NodeFacts,
  { membership, links, cutOff }: Peers,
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
    goesOnAlone(node, view.members) &&
    noQuorumPolicyOf(node, membership, links, cutOff, activeDefinition) === "ignore"
  );
}

/** To be called after every step: asks whether what is held still holds. */
export function askForLease(node: ThisNode, executor: OrderExecutor, held: HeldOrders): void {
  const { now } = node;
  const dc = executor.coordinator;
  if (!held.isToAsk(now)) return;
  const id = held.ask(now);
  if (id === undefined || dc === undefined) return;
  const by = { term: executor.term, acting: false };
  node.send(dc, { t: "standing-held", by, id, at: now });
}
