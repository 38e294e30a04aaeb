import { type Note, note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { LostNode, View } from "../../membership/view.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { LeaveSequence } from "../leadership/leave-sequence.ts";

/**
 * A daemon that is restarted, for an upgrade say, leaves its resources running and takes no one's
 * time: it tells the others that it will be back, and they wait.
 *
 * Theory of operation:
 * 1. The node tells every member; each notes until when it waits, and confirms.
 * 2. With all confirmations in hand the daemon ends. Its guardian holds on to the resources for
 *    `GUARDED_MS`, and stops them then; a daemon that restarts in time finds and adopts them. For the rest of
 *    that time the new daemon listens for the others, who wait for it, before it acts alone.
 * 3. Until the node is a member in a later incarnation, or `AWAITED_MS` have passed, no coordinator plans
 *    or fences: nothing that ran there starts elsewhere. After that it is a lost node as any other,
 *    and its guardian has stopped what it could.
 *    The same for a node that was heard in a later incarnation without having said so: its daemon crashed and
 *    is back already, and in a moment it is a member, and tells what runs there.
 *    A coordinator that was not there when the node announced it learns it from the members.
 * 4. If somebody does not confirm, the daemon ends all the same, without a promise: it is a crash
 *    then, its guardian acts as after one, and the others take over.
 * 5. An announced absence opens no incident, and nothing counts as down. It becomes one after `GUARDED_MS`, or
 *    when the wait ends sooner without the node.
 */
const AWAITED_MS: Millis = 10_000;

/** Its resources are gone for certain, addresses first, before the others would start them. */
export const GUARDED_MS: Millis = 6_000;

/** The longest time that a node may ask the others to wait. */
const AWAITED_MAX_MS: Millis = 60_000;

const CONFIRM_MS: Millis = 1_000;

/** From the first word of a new incarnation to membership it takes an interval or two. */
const RETURN_INTERVALS = 5;
const RETURN_LEAST_MS: Millis = 1_000;

interface AwaitedNode {
  /** The one that ends. */
  readonly incarnation: number;
  readonly until: Instant;
  /** Until when its resources run on, if it told this node so itself. */
  readonly guardedUntil?: Instant;
}

/** What a node knows of restarts: its own, and those of others. */
export class Restarts {
  /** Who has to confirm yet; undefined: this node does not restart. */
  asked: Set<string> | undefined;
  askedUntil: Instant | undefined;
  /** Somebody was asked. */
  isAwaited = false;
  /** Nodes that will be back. */
  readonly awaited = new Map<string, AwaitedNode>();
  /** Rule 5: losses that are not in the timeline so far. */
  readonly excused = new Map<string, { readonly lost: LostNode; readonly until: Instant }>();

  nextDeadline(): Instant | undefined {
    const waits = [...this.awaited.values(), ...this.excused.values()];
    return earliest([this.askedUntil, ...waits.map(({ until }) => until)]);
  }
}

/** The daemon is to end and to leave its resources running. */
export function beginRestart(
  node: ThisNode,
  restarts: Restarts,
  leave: LeaveSequence,
  isCutOff: boolean,
): void {
  if (restarts.asked !== undefined || leave.active) return;
  if (isCutOff) {
    // The missing nodes cannot confirm, and take over when the grace period ends.
    restarts.asked = new Set(node.view?.quorum.missing);
    end(node, restarts, undefined);
    return;
  }
  const others = [...node.members().keys()].filter((name) => name !== node.self);
  restarts.asked = new Set(others);
  restarts.askedUntil = node.now + CONFIRM_MS;
  restarts.isAwaited = others.length > 0;
  for (const name of others) node.send(name, { t: "back-soon", forMs: AWAITED_MS });
  endIfConfirmed(node, restarts);
}

/** Another node restarts: nothing is done about it until it is back, or its time is over. */
export function awaitNode(node: ThisNode, restarts: Restarts, name: string, forMs: Millis): void {
  const incarnation = node.incarnations.get(name);
  if (incarnation === undefined) return;
  const wait = Math.min(AWAITED_MAX_MS, Math.max(0, forMs));
  const guardedUntil = node.now + GUARDED_MS;
  restarts.awaited.set(name, { incarnation, until: node.now + wait, guardedUntil });
  node.send(name, { t: "back-soon-noted" });
  const message = `${name} restarts its daemon and leaves its resources running: nothing is planned until it is back, for ${wait / 1000} s at most`;
  node.out.push(note("info", "restart-awaited", message, { node: name, ms: wait }));
  node.out.push({ kind: "changed" });
}

/** A coordinator asks for this node's status: first it learns which nodes it has to wait for. */
export function sendAwaitedNodes(node: ThisNode, restarts: Restarts, coordinator: string): void {
  if (coordinator === node.self) return;
  for (const [name, { incarnation, until }] of restarts.awaited) {
    node.send(coordinator, { t: "awaited", node: name, incarnation, forMs: until - node.now });
  }
}

export function awaitOther(
  node: NodeFacts,
  restarts: Restarts,
  name: string,
  incarnation: number,
  forMs: Millis,
): void {
  const known = restarts.awaited.get(name);
  const isBack = (node.members().get(name) ?? 0) > incarnation;
  if (isBack || (known !== undefined && known.incarnation >= incarnation)) return;
  const wait = Math.min(AWAITED_MAX_MS, Math.max(0, forMs));
  restarts.awaited.set(name, { incarnation, until: node.now + wait });
}

/** A member was heard in a later incarnation than the one that it is lost in. */
export function awaitReturn(
  node: NodeFacts,
  restarts: Restarts,
  name: string,
  incarnation: number,
): void {
  const { advertIntervalMs } = node.definition.messaging;
  const wait = Math.max(RETURN_LEAST_MS, RETURN_INTERVALS * advertIntervalMs);
  restarts.awaited.set(name, { incarnation, until: node.now + wait });
}

/** Rule 5. False: this loss was not announced. */
export function excuseLoss(node: ThisNode, restarts: Restarts, lost: LostNode): boolean {
  const awaited = restarts.awaited.get(lost.node);
  if (awaited?.guardedUntil === undefined || awaited.incarnation !== lost.incarnation) return false;
  if (lost.reason === "left") return false;
  restarts.excused.set(lost.node, { lost, until: awaited.guardedUntil });
  const witnesses = [...node.members().keys()].filter((name) => name !== lost.node);
  node.incidents.restarts(lost.node, node.wall(), witnesses.sort()[0] === node.self);
  return true;
}

/** What the membership says of a loss that was announced is no warning. */
export function unlessAnnounced({ awaited }: Restarts, told: Note): Note {
  if (told.event !== "member-lost" || told.level !== "warn") return told;
  const name = String(told.fields?.["node"]);
  if (awaited.get(name)?.guardedUntil === undefined) return told;
  return { ...told, level: "info", message: `${name} is away while its daemon restarts` };
}

/** Rule 5: by then it is back, or lost after all. */
function endExcuses(node: ThisNode, { awaited, excused }: Restarts): void {
  for (const [name, { lost, until }] of excused) {
    if (awaited.has(name) && node.now < until) continue;
    excused.delete(name);
    if (!node.members().has(name)) node.incidents.lost(lost, node.wall(), node.now);
  }
}

/** A member knows that this node restarts. */
export function restartNoted(node: ThisNode, restarts: Restarts, from: string): void {
  if (restarts.asked?.delete(from) === true) endIfConfirmed(node, restarts);
}

export function tickRestarts(node: ThisNode, restarts: Restarts): void {
  const { now } = node;
  if (restarts.askedUntil !== undefined && restarts.askedUntil <= now)
    end(node, restarts, undefined);
  for (const [name, { until }] of [...restarts.awaited]) {
    if (until > now) continue;
    restarts.awaited.delete(name);
    const message = `${name} restarted and should be back by now: it is considered lost`;
    node.out.push(note("warn", "restart-overdue", message, { node: name }));
    node.events.add("coordinator", { kind: "replan", reason: message });
  }
  endExcuses(node, restarts);
}

/**
 * The view has changed: who is back in a later incarnation is no longer waited for. Nor is anybody once this node
 * has lost quorum with others: these may go on, together with the one that is back among them.
 */
export function settleRestarts(node: ThisNode, restarts: Restarts, { lost, quorum }: View): void {
  const { awaited } = restarts;
  const isCutOff = lost.some(({ node: name, reason }) => reason !== "left" && !awaited.has(name));
  if (isCutOff && !quorum.quorate) awaited.clear();
  const members = node.members();
  for (const [name, { incarnation }] of [...awaited]) {
    if ((members.get(name) ?? 0) > incarnation) awaited.delete(name);
  }
  endExcuses(node, restarts);
}

/** Rule 3: somebody restarts. */
export function awaitsRestart(restarts: Restarts): boolean {
  return restarts.awaited.size > 0;
}

function endIfConfirmed(node: ThisNode, restarts: Restarts): void {
  if (restarts.askedUntil !== undefined && restarts.asked?.size === 0)
    end(node, restarts, GUARDED_MS);
}

function end(node: ThisNode, restarts: Restarts, guardMs: Millis | undefined): void {
  const unheard = [...(restarts.asked ?? [])].sort();
  restarts.askedUntil = undefined;
  if (guardMs === undefined) {
    const message = `${unheard.join(", ")} did not confirm the restart: it is treated as a crash`;
    node.out.push(note("warn", "restart-unconfirmed", message, { nodes: unheard }));
  }
  const reason = "stopped, resources left running";
  const promise = guardMs === undefined ? {} : { guardMs, isAwaited: restarts.isAwaited };
  node.out.push({ kind: "exit", code: 0, reason, ...promise });
}
