import { type Note, note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { LostNode, View } from "../../membership/view.ts";
import { RESTART_LIMIT_MS } from "../../model/cluster/watchdog-times.ts";
import type { RestartInput } from "../contracts/machine-inputs.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { LeaveSequence } from "../leadership/leave-sequence.ts";

/**
 * A daemon can restart, for example for an upgrade, while its resources keep running.
 *
 * 1. The node announces the restart to every member. Each records a deadline and confirms.
 * 2. Once all have confirmed, the daemon exits. Its guardian stops the resources after
 *    `GUARDED_MS`, unless a new daemon adopts them. The new daemon listens for its peers for the
 *    rest of that time before it acts alone. A hardware watchdog may allow less (`self-fence.ts`).
 * 3. No coordinator plans or fences until the node rejoins in a later incarnation or `AWAITED_MS`
 *    have passed. After that the node is lost, and its guardian has stopped what it could. A node
 *    that appears unannounced in a later incarnation is also awaited: it has recovered from a crash
 *    and is about to report its status. A coordinator that missed the announcement learns it from
 *    the members.
 * 4. If a member does not confirm, the daemon still exits. The guardian and the peers treat that as
 *    a crash.
 * 5. An announced absence is neither an incident nor downtime. It becomes an incident after
 *    `GUARDED_MS`, or if the wait ends earlier without the node.
 */
const AWAITED_MS: Millis = 10_000;

/** Leaves the guardian time to stop the resources, addresses first, before peers would start them. */
export const GUARDED_MS: Millis = RESTART_LIMIT_MS;

/** The longest time that a node may ask the others to wait. */
const AWAITED_MAX_MS: Millis = 60_000;

const CONFIRM_MS: Millis = 1_000;

/** A new incarnation becomes a member one or two intervals after its first frame. */
const RETURN_INTERVALS = 5;
const RETURN_LEAST_MS: Millis = 1_000;

interface AwaitedNode {
  /** The incarnation that is exiting. */
  readonly incarnation: number;
  readonly until: Instant;
  /** When its guardian stops its resources. Set only if it announced the restart to this node. */
  readonly guardedUntil?: Instant;
}

/** The restarts in progress, of this node and of its peers. */
export class Restarts {
  /** The members that have yet to confirm; undefined unless this node is restarting. */
  asked: Set<string> | undefined;
  askedUntil: Instant | undefined;
  /** At least one peer was asked to wait. */
  isAwaited = false;
  /** The seats that this node held when it asked. */
  seats: readonly string[] = [];
  /** Nodes that will be back. */
  readonly awaited = new Map<string, AwaitedNode>();
  /** Rule 5: losses that are not in the timeline so far. */
  readonly excused = new Map<string, { readonly lost: LostNode; readonly until: Instant }>();

  nextDeadline(): Instant | undefined {
    const waits = [...this.awaited.values(), ...this.excused.values()];
    return earliest([this.askedUntil, ...waits.map(({ until }) => until)]);
  }
}

/** Begins an exit that leaves the resources running. */
export function beginRestart(
  node: ThisNode,
  restarts: Restarts,
  leave: LeaveSequence,
  { isCutOff, seats }: Extract<RestartInput, { kind: "begin" }>,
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
  restarts.seats = seats;
  for (const name of others) node.send(name, { t: "back-soon", forMs: AWAITED_MS });
  endIfConfirmed(node, restarts);
}

/** Starts the wait for a peer that has announced its restart, and confirms it. */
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

/** Tells a collecting coordinator which nodes are restarting, ahead of the status. */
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

/**
 * Waits for a lost member that has already been heard in a later incarnation. That does not shorten the wait for an
 * announced restart: the new daemon may never join, and it relies on that wait when it keeps its resources.
 */
export function awaitReturn(
  node: NodeFacts,
  restarts: Restarts,
  name: string,
  incarnation: number,
): void {
  const { advertIntervalMs } = node.definition.messaging;
  const wait = Math.max(RETURN_LEAST_MS, RETURN_INTERVALS * advertIntervalMs);
  const known = restarts.awaited.get(name);
  if (known?.incarnation === incarnation && known.until > node.now + wait) return;
  restarts.awaited.set(name, { incarnation, until: node.now + wait });
}

/** Applies rule 5. Returns false if the loss was not announced. */
export function excuseLoss(node: ThisNode, restarts: Restarts, lost: LostNode): boolean {
  const awaited = restarts.awaited.get(lost.node);
  if (awaited?.guardedUntil === undefined || awaited.incarnation !== lost.incarnation) return false;
  if (lost.reason === "left") return false;
  restarts.excused.set(lost.node, { lost, until: awaited.guardedUntil });
  const witnesses = [...node.members().keys()].filter((name) => name !== lost.node);
  node.incidents.restarts(lost.node, node.wall(), witnesses.sort()[0] === node.self);
  return true;
}

export function hasAnnouncedRestart({ awaited }: Restarts, name: string): boolean {
  return awaited.get(name)?.guardedUntil !== undefined;
}

/** Downgrades the membership's warning about a loss that was announced. */
export function unlessAnnounced(restarts: Restarts, told: Note): Note {
  if (told.event !== "member-lost" || told.level !== "warn") return told;
  const name = String(told.fields?.["node"]);
  if (!hasAnnouncedRestart(restarts, name)) return told;
  return { ...told, level: "info", message: `${name} is away while its daemon restarts` };
}

/** Rule 5: records the loss of each node that has not returned in time. */
function endExcuses(node: ThisNode, { awaited, excused }: Restarts): void {
  for (const [name, { lost, until }] of excused) {
    if (awaited.has(name) && node.now < until) continue;
    excused.delete(name);
    if (!node.members().has(name)) node.incidents.lost(lost, node.wall(), node.now);
  }
}

/** Records a member's confirmation of this node's restart. */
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
 * Ends the wait for nodes that have rejoined in a later incarnation. All waits end if this node
 * loses quorum through other losses, since those peers may continue together with the restarted
 * node.
 */
export function reconcileRestarts(
  node: ThisNode,
  restarts: Restarts,
  { lost, quorum }: View,
): void {
  const { awaited } = restarts;
  const isCutOff = lost.some(({ node: name, reason }) => reason !== "left" && !awaited.has(name));
  if (isCutOff && !quorum.quorate) awaited.clear();
  const members = node.members();
  for (const [name, { incarnation }] of [...awaited]) {
    if ((members.get(name) ?? 0) > incarnation) awaited.delete(name);
  }
  endExcuses(node, restarts);
}

/** Rule 3: whether a peer is restarting. */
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
  const { isAwaited, seats } = restarts;
  const promise = guardMs === undefined ? {} : { guardMs, isAwaited, seats };
  node.out.push({ kind: "exit", code: 0, reason, ...promise });
}
