import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingState } from "../fencing/fencing-state.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

/**
 * A member reports to the coordinator that asked for its status last. Views do not change everywhere
 * at once: a node that lost the others for a moment may have coordinated itself meanwhile, and the
 * DC never noticed. It would go on reporting to itself, and the DC would go by what it knew before.
 * So a member that serves another one than it follows says so, and is asked again.
 */

/** A new coordinator asks by itself; that takes a round trip. */
const PATIENCE_MS: Millis = 300;
/** A word that was lost is said again. */
const RESEND_MS: Millis = 1_000;

/** Since when a member waits for its coordinator to ask. */
export class CoordinatorLink {
  coordinator: string | undefined;
  remindAt: Instant | undefined;
  /** Whom the log named last. */
  told: string | undefined;
  /** Asked for this node's status before this node had it in its view, or had lost its quorum too. */
  early: { readonly from: string; readonly by: Coordination } | undefined;

  nextDeadline(): Instant | undefined {
    return this.remindAt;
  }
}

/**
 * A coordinator asks for the status of this node. It gets it in any case, but gives orders here only if
 * both are in one view: else this node may have lost it long ago, and follow another one or nobody.
 */
export function answerCollect(
  node: ThisNode,
  attachment: CoordinatorLink,
  fencing: FencingState,
  from: string,
  by: Coordination,
): void {
  const isTogether = from === node.self || node.view?.members.includes(from) === true;
  const obeys = isTogether && !outranksCoordinator(node, from, by);
  attachment.early = obeys ? undefined : { from, by };
  if (obeys) node.events.add("member", { kind: "collect", from, by, held: heldKeys(fencing) });
  else node.events.add("member", { kind: "show", from, by });
}

/**
 * Views don't change everywhere at once: a node that has no quorum yet, or not any more, may have
 * this one in its view and mean to coordinate it. A node that has quorum takes no orders from it.
 */
function outranksCoordinator(node: NodeFacts, from: string, by: Coordination): boolean {
  return by.acting && from !== node.self && isQuorate(node);
}

/** Orders that this node has taken and not begun. */
function heldKeys(fencing: FencingState): string[] {
  return fencing.heldStarts.flatMap(({ message: { order } }) =>
    order.kind === "execute" ? [order.request.key] : [],
  );
}

/** To be called after every step: whoever this node follows must know it. */
export function settleAttachment(
  node: ThisNode,
  attachment: CoordinatorLink,
  executor: OrderExecutor,
  fencing: FencingState,
): void {
  const leader = coordinatorOf(node);
  logCoordinator(node, attachment, leader);
  const { early } = attachment;
  if (
    early !== undefined &&
    early.from === leader &&
    !outranksCoordinator(node, leader, early.by)
  ) {
    answerCollect(node, attachment, fencing, early.from, early.by);
    node.events.later(() => awaitCollection(node, attachment, executor, leader));
  } else awaitCollection(node, attachment, executor, leader);
}

/** A leader that has not asked for the status of this node is told so. */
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
    node.send(leader, { t: "ask-me" });
  }
}

/** Of itself a coordinator tells when it becomes DC. */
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

/** A member was away without this coordinator noticing: what is known of it may be wrong. */
export function collectAgain(node: ThisNode, status: CollectedStatus, name: string): void {
  if (node.by === undefined || !status.isMember(name)) return;
  // It is being asked already: on a busy machine the question may take longer than its patience.
  if (status.missing().includes(name)) return;
  const message = `${name} was on its own for a moment: its status is collected again`;
  node.out.push(note("info", "member-strayed", message, { node: name }));
  node.events.add("coordinator", { kind: "collect-anew", node: name });
}
