import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Fencing } from "../fencing/fencing.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

/**
 * A member reports to the coordinator that last collected its status. Views do not change
 * everywhere at once: a briefly isolated node may have coordinated itself without the DC noticing.
 * It would keep reporting to itself while the DC used a stale status. Such a member therefore asks
 * the DC to collect its status again.
 */

/** The time allowed for a new coordinator to collect the status unprompted. */
const PATIENCE_MS: Millis = 300;
/** The interval at which `ask-me` is repeated. */
const RESEND_MS: Millis = 1_000;

/** The parts that must know of a collection before it is answered. */
interface Collected {
  readonly fencing: Fencing;
  readonly holds: { readonly orders: { collected(): string[] } };
  readonly peers: { readonly ownReport: { collectedByDc(node: ThisNode): void } };
}

/** Tracks a member's wait for its coordinator to collect its status. */
export class CoordinatorLink {
  coordinator: string | undefined;
  /** The highest term that a member has served. As an acting coordinator with a lower one, this node would be ignored. */
  membersTerm = 0;
  remindAt: Instant | undefined;
  /** The coordinator that was logged last. */
  told: string | undefined;
  /**
   * A collection that arrived before its sender was in the view, or before this node lost quorum
   * too.
   */
  early: { readonly from: string; readonly by: Coordination } | undefined;

  noteMember(term = 0): void {
    this.membersTerm = Math.max(this.membersTerm, term);
  }

  nextDeadline(): Instant | undefined {
    return this.remindAt;
  }
}

/**
 * Answers a status request. The sender may give orders only if it is in this node's view; otherwise
 * this node may long have been following another coordinator, or none.
 */
export function answerCollect(
  node: ThisNode,
  attachment: CoordinatorLink,
  { fencing, peers, holds }: Collected,
  from: string,
  by: Coordination,
): void {
  const isTogether = from === node.self || node.view?.members.includes(from) === true;
  const obeys = isTogether && !outranksCoordinator(node, from, by);
  attachment.early = obeys ? undefined : { from, by };
  if (obeys && !by.acting && by.term >= node.election.term) fencing.stale.collectedByDc();
  if (obeys && !by.acting) peers.ownReport.collectedByDc(node);
  if (obeys)
    node.events.add("member", { kind: "collect", from, by, held: holds.orders.collected() });
  else node.events.add("member", { kind: "show", from, by });
}

/**
 * A node with quorum takes no orders from an acting coordinator. The two can meet because views do
 * not change everywhere at once.
 */
function outranksCoordinator(node: NodeFacts, from: string, by: Coordination): boolean {
  return by.acting && from !== node.self && isQuorate(node);
}

/** Ensures that this node reports to the coordinator that it follows. */
export function reconcileAttachment(
  node: ThisNode,
  attachment: CoordinatorLink,
  executor: OrderExecutor,
  collected: Collected,
): void {
  const leader = coordinatorOf(node);
  logCoordinator(node, attachment, leader);
  // This node has served the acting coordinator of a later term, and would ignore the DC. A new election ends that.
  if (leader !== undefined && isQuorate(node) && executor.term > node.election.term)
    node.events.add("cib", { kind: "term-seen", term: executor.term });
  const { early } = attachment;
  if (
    early !== undefined &&
    early.from === leader &&
    !outranksCoordinator(node, leader, early.by)
  ) {
    answerCollect(node, attachment, collected, early.from, early.by);
    node.events.later(() => awaitCollection(node, attachment, executor, leader));
  } else awaitCollection(node, attachment, executor, leader);
}

/** Reminds a coordinator that has not collected this node's status. */
function awaitCollection(
  node: ThisNode,
  attachment: CoordinatorLink,
  executor: OrderExecutor,
  leader: string | undefined,
): void {
  const { now } = node;
  const isKnown = leader === undefined || leader === node.self || executor.coordinator === leader;
  if (isKnown) {
    attachment.coordinator = undefined;
    attachment.remindAt = undefined;
  } else if (attachment.coordinator !== leader) {
    attachment.coordinator = leader;
    attachment.remindAt = now + PATIENCE_MS;
  } else if (attachment.remindAt !== undefined && attachment.remindAt <= now) {
    attachment.remindAt = now + RESEND_MS;
    node.send(leader, { t: "ask-me", term: executor.term });
  }
}

/** Logs a change of coordinator. The coordinator itself logs when it takes the role. */
function logCoordinator(
  node: ThisNode,
  attachment: CoordinatorLink,
  leader: string | undefined,
): void {
  if (leader === undefined || leader === attachment.told) return;
  attachment.told = leader;
  if (leader === node.self) return;
  const message = `${leader} ${isQuorate(node) ? "is the DC" : "acts for this side, which has no quorum"}`;
  node.out.push(note("info", "coordinator", message, { node: leader }));
}

/** Collects the status of a member that was away without this coordinator noticing. */
export function collectAgain(node: ThisNode, status: CollectedStatus, name: string): void {
  if (node.by === undefined || !status.isMember(name)) return;
  // A request is already under way; on a busy machine it may cross the reminder.
  if (status.missing().includes(name)) return;
  const message = `${name} was on its own for a moment: its status is collected again`;
  node.out.push(note("info", "member-strayed", message, { node: name }));
  node.events.add("coordinator", { kind: "collect-anew", node: name });
}
