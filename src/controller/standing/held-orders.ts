import { note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { EXECUTION, OCF } from "../../model/exit-code.ts";
import type { OperationRequest, OperationResult } from "../../model/operation.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { LeaveSequence } from "../leadership/leave-sequence.ts";
import type { NodeFacts } from "../node-facts.ts";
import type { Coordination, NodeMessage } from "../node-message.ts";
import type { OrderExecutor } from "../planning/order-executor.ts";
import type { ThisNode } from "../this-node.ts";
import {
  ASK_MS,
  isPlainMajority,
  leaseMs,
  type StandingMessage,
  type StandingOrders,
  UNKNOWN_ID,
} from "./standing-order.ts";

interface Held {
  readonly id: number;
  readonly orders: StandingOrders;
}

/** Exactly what the orders foresee has happened. */
export interface DueStarts {
  readonly lost: string;
  readonly starts: readonly OperationRequest[];
}

/** The standing orders that this node holds, and what it has done by them. */
export class HeldOrders {
  #held: Held | undefined;
  #leaseUntil: Instant = Number.NEGATIVE_INFINITY;
  #askAt: Instant | undefined;
  #due: DueStarts | undefined;
  /** What was started by the last orders, and with which key. */
  readonly begun = new Map<string, string>();
  /** Of these nobody has heard the result: the DC was what was lost. */
  readonly untold = new Set<string>();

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
    this.begun.clear();
    this.untold.clear();
  }

  /** What is held is void. */
  drop(): void {
    this.#clear();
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
  viewed(view: View, isGood: (orders: StandingOrders) => boolean): void {
    const held = this.#held;
    const { joined, lost } = view;
    const isSameView = joined.length === 0 && lost.length === 0;
    if (isSameView && view.quorum.quorate) return;
    const isDue = this.#due === undefined && held !== undefined && isForeseen(held.orders, view);
    const name = lost[0]?.node ?? "";
    const starts = isDue && isGood(held.orders) ? (held.orders.starts[name] ?? []) : [];
    this.#held = undefined;
    this.#askAt = undefined;
    this.#due = starts.length === 0 ? undefined : { lost: name, starts };
  }

  /** What is to be started now; once. */
  take(): DueStarts | undefined {
    const due = this.#due;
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
  member: OrderExecutor,
  held: HeldOrders,
  from: string,
  message: Extract<StandingMessage, { t: "standing" | "standing-lease" }>,
): void {
  const { by, id } = message;
  // It will say so again once this node serves it.
  if (member.coordinator !== from || by.acting || by.term < member.term) return;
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
  node.events.later(() => node.tell(from, { t: "standing-held", by, id, at: node.now }));
}

function tellHeld(node: ThisNode, held: HeldOrders): void {
  const orders = Object.entries(held.starts).map(([lost, requests]) => {
    return `${requests.map(({ resource }) => resource).join(", ")} if ${lost} is lost`;
  });
  if (orders.length === 0) return;
  node.out.push(
    note("debug", "standing-orders-held", `this node would start ${orders.join("; ")}`),
  );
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
  node.tell(from, { t: "standing-held", by, id: UNKNOWN_ID, at: node.now });
}

/** The view has changed: is it what the orders foresee? */
export function viewedByOrders(
  node: NodeFacts,
  member: OrderExecutor,
  held: HeldOrders,
  mayAct: boolean,
  view: View,
): void {
  held.viewed(view, ({ cibIndex, revision }) => {
    return (
      held.isAllowed(node.now) &&
      cibIndex === node.cib.index &&
      revision === member.status().revision &&
      mayAct
    );
  });
}

/** As the member that it is now; what it holds is another matter. */
export function mayActAlone(
  node: NodeFacts,
  leave: LeaveSequence,
  force: ActiveDefinition,
): boolean {
  const { view } = node;
  if (view === undefined || leave.active || force.leftOutBy !== undefined || !force.committed)
    return false;
  return view.quorum.quorate && isPlainMajority(node, view.members);
}

/** To be called after every step: asks whether what is held still holds. */
export function askForLease(node: ThisNode, member: OrderExecutor, held: HeldOrders): void {
  const { now } = node;
  const dc = member.coordinator;
  if (!held.isToAsk(now)) return;
  const id = held.ask(now);
  if (id === undefined || dc === undefined) return;
  const by = { term: member.term, acting: false };
  node.tell(dc, { t: "standing-held", by, id, at: now });
}

/** Starts what is due. */
export function carryOut(
  node: ThisNode,
  member: OrderExecutor,
  held: HeldOrders,
  { lost, starts }: DueStarts,
): void {
  const { self } = node;
  const isActive = new Set(member.activeResources());
  for (const request of starts) {
    const { resource, key } = request;
    if (isActive.has(resource)) continue;
    held.begun.set(resource, key);
    if (member.coordinator === undefined) held.untold.add(key);
    const fact = { code: "STANDING_ORDER", resource, node: self, lost } as const;
    node.incidents.witnessed(fact, node.wall(), { node: self, resource });
    const message = `${resource} is started here by a standing order: ${lost} is lost`;
    node.out.push(note("info", "standing-order", message, { resource, lost }));
    node.events.add("lrm", { kind: "execute", request: { ...request, term: member.term } });
  }
}

/** The DC orders a start that this node has carried out by itself: it gets the result of that one. */
export function answeredAlready(
  node: ThisNode,
  member: OrderExecutor,
  held: HeldOrders,
  from: string,
  { by, order }: Extract<NodeMessage, { t: "order" }>,
): boolean {
  if (order.kind !== "execute" || order.request.operation !== "start") return false;
  const { resource, key, term, digest } = order.request;
  const begun = held.begun.get(resource);
  if (begun === undefined || member.coordinator !== from) return false;
  const result = resultOf(node, member, resource, begun);
  const { rc, status, digest: started } = result?.record ?? {};
  const isStarted = rc === OCF.success && status === EXECUTION.done && started === digest;
  if (result === undefined || !isStarted || !member.activeResources().includes(resource)) {
    return false;
  }
  node.tell(from, { t: "result", by, result: { ...result, key, term } });
  return true;
}

/** What came of a start; undefined: it has not ended, or something else was done since. */
function resultOf(
  node: NodeFacts,
  member: OrderExecutor,
  resource: string,
  key: string,
): OperationResult | undefined {
  const { history } = member.status();
  const operations = history.find((each) => each.resource === resource)?.operations;
  const record = operations?.find(({ transitionKey }) => transitionKey === key);
  if (record === undefined || record.status === EXECUTION.pending) return undefined;
  return { key, term: member.term, node: node.self, resource, record };
}

/** The new DC learns what was started before it was there. */
export function tellStandingResults(
  node: ThisNode,
  member: OrderExecutor,
  held: HeldOrders,
  by: Coordination,
): void {
  const { coordinator } = member;
  if (coordinator === undefined || held.untold.size === 0) return;
  for (const [resource, key] of held.begun) {
    const result = held.untold.has(key) ? resultOf(node, member, resource, key) : undefined;
    if (result !== undefined) node.tell(coordinator, { t: "result", by, result });
  }
  held.untold.clear();
}
