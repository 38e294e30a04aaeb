import { openFencing, saysOff } from "../../cib/away-nodes.ts";
import type { Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { DepartureRecord, FencingRecord } from "../../model/cluster/cib.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { withOwnWord } from "../planning/left-active.ts";
import { noteAhead, notedAhead } from "../planning/left-ahead.ts";
import { staysActive } from "../planning/stays-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { countsAsFenced, fencingsOver } from "./fencing-records.ts";
import type { FencingState } from "./fencing-state.ts";
import { notOff } from "./not-off.ts";

/** Records that could not be committed for the moment are proposed again. */
const PROPOSE_AGAIN_MS: Millis = 500;

/** What a node sent before it was fenced has arrived by then. */
const ECHO_MS: Millis = 2_000;

/** The failure detector needs a little more than three at most. */
const MISSED_INTERVALS = 5;

/**
 * How nodes went away, as the CIB remembers it.
 *
 * Theory of operation: a coordinator sees how a node goes (fenced, left cleanly, lost), and another
 * one may have to know it: after a restart it meets a node that it has never seen, and would fence
 * it. So each way of going that needs no fencing is a record in the CIB: of fencings in `fencing`,
 * of clean leaves in `departures`, each with the incarnation of the node that it is about.
 * 1. A clean leave is committed before the node is allowed to go; where nobody could commit
 *    it then, once the goodbye was heard and somebody can.
 *    What is not managed stops for nobody: the record says what the node leaves running, and that counts
 *    as active there (`left-active.ts`) until the record ends or the node was fenced or confirmed off.
 * 2. A record holds for a node outside the view of which no later incarnation was heard. A member that it is
 *    about wants to leave: no coordinator starts anything on it, whether it knows of that wish or not, for
 *    the record would hold when the node is lost before it goes.
 * 3. It ends when the node is a member again (after a fencing in whatever incarnation: a watchdog spares who
 *    has let go of everything; after a leave in a later one), and that is committed before anything is
 *    planned: else yet another coordinator, or the same one when the node is lost again, would take
 *    what was started on it since for stopped. Who has not met the node since forgets how it went, for
 *    it may become DC next.
 */
export function settleDepartures(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
): void {
  if (node.view === undefined) return;
  readRecords(node, status, fencing);
  if (!isDc(node)) return;
  endRecords(node, fencing);
  recordGoodbyes(node, status, fencing);
}

function readRecords(node: NodeFacts, status: CollectedStatus, fencing: FencingState): void {
  const { view } = node;
  const { fencing: records, departures = [] } = node.cib;
  for (const { name } of node.definition.nodes) {
    const left = departures.find((each) => each.node === name);
    noteEnd(status, fencing, name, left?.incarnation);
    if (view?.members.includes(name)) {
      if (left?.incarnation === node.members().get(name)) status.setLeaving(name);
      continue;
    }
    const heard = node.incarnations.get(name);
    const how = status.departure(name);
    if (left !== undefined && (heard ?? 0) <= left.incarnation) {
      status.setDeparture(name, "left");
    } else if (how !== "left" && countsAsFenced(records, name, heard)) {
      status.setDeparture(name, "fenced");
    } else if (how === "fenced" && openFencing(records, name) === undefined) {
      status.setDeparture(name, "lost");
    } else if (how === undefined && notedAhead(node, name).length > 0) {
      status.setDeparture(name, "lost");
    }
  }
}

/** Rule 3, as others see it: the record of a leave was taken back, for the node was a member again. */
function noteEnd(
  status: CollectedStatus,
  fencing: FencingState,
  name: string,
  left: number | undefined,
): void {
  const { recordedLeaves } = fencing;
  const before = recordedLeaves.get(name);
  if (left !== undefined) recordedLeaves.set(name, left);
  else if (before !== undefined) {
    recordedLeaves.delete(name);
    status.endLeave(name, before);
  }
}

/** Rule 3: nothing is planned while a record says that a member is away. */
export function awaitsRecords(node: NodeFacts, fencing: FencingState): boolean {
  if (!isDc(node)) return false;
  // Nor while one is about to say so: lost again, a node that is back must have run nothing since.
  if (fencing.uncommitted.some(({ isBack }) => isBack)) return true;
  return fencingsBack(node, fencing).length > 0 || departuresBack(node).length > 0;
}

function fencingsBack(node: NodeFacts, fencing: FencingState): FencingRecord[] {
  // A node that was fenced just now is still in the view until its fencing has been reported.
  const told = new Set(fencing.uncommitted.map(({ record }) => record.id));
  const records = fencingsOver(node.cib.fencing, node.members().keys());
  return records.filter(({ id }) => !told.has(id));
}

/** Nodes that are members in a later incarnation than the one in which they left. */
function departuresBack(node: NodeFacts): string[] {
  const members = node.members();
  const departures = node.cib.departures ?? [];
  return departures
    .filter(({ node: name, incarnation }) => (members.get(name) ?? -1) > incarnation)
    .map((departure) => departure.node);
}

function endRecords(node: ThisNode, fencing: FencingState): void {
  for (const record of fencingsBack(node, fencing)) {
    const ended = { kind: "record-fencing", record } as const;
    proposeOnce(fencing, record.id, () =>
      node.events.propose(ended, settled(node, fencing, record.id)),
    );
  }
  for (const name of departuresBack(node)) {
    const id = `left ${name}`;
    const ended = { kind: "end-departure", node: name } as const;
    proposeOnce(fencing, id, () => node.events.propose(ended, settled(node, fencing, id)));
  }
}

/**
 * Goodbyes that this node heard, and that nobody has recorded, or not with all that still runs there. Of
 * the incarnation that said it: a later one may be heard already, and of that nothing is known.
 */
function recordGoodbyes(node: ThisNode, status: CollectedStatus, fencing: FencingState): void {
  for (const { name } of node.definition.nodes) {
    const incarnation = status.goodbye(name);
    if (incarnation === undefined) continue;
    const known = node.cib.departures?.find((each) => each.node === name);
    if (known !== undefined && known.incarnation > incarnation) continue;
    const recorded = known?.incarnation === incarnation ? (known.active ?? []) : [];
    const active = withOwnWord(recorded, status.stays(name));
    if (known?.incarnation === incarnation && active === recorded) continue;
    const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
    const id = `goodbye ${name}`;
    const command = { kind: "record-departure", departure } as const;
    proposeOnce(fencing, id, () => node.events.propose(command, settled(node, fencing, id)));
  }
}

/**
 * Nothing is left to do on that member: commits that it leaves cleanly, then calls `then`, which tells it.
 * Where it cannot be committed the node may go all the same: its goodbye will be heard.
 */
export function recordLeave(
  node: ThisNode,
  coordinator: Coordinator,
  name: string,
  then: () => void,
): void {
  const incarnation = node.members().get(name);
  if (incarnation === undefined || !isDc(node)) {
    then();
    return;
  }
  noteAhead(node, coordinator, name);
  const active = staysActive(coordinator, name);
  const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
  node.events.propose({ kind: "record-departure", departure }, then);
}

/** Absent where it says nothing, so that the record reads as it always did. */
function activeField(active: readonly LeftActive[]): Pick<DepartureRecord, "active"> {
  return active.length === 0 ? {} : { active };
}

/**
 * The CIB says what has become of the fencing of a member. One that was fenced is dropped from the
 * view at once, on every node, for the failure detector may take its time. Until then a plan would
 * find it there, and a node that becomes DC would take it for one that is back, and fence it again
 * once it is lost. That it was fenced is no news to who hears of it later than the others: the member may
 * have been spared, or be back for long.
 */
export function noteFencing(
  node: ThisNode,
  membership: Membership,
  fencing: FencingState,
  record: FencingRecord,
  isLate: boolean,
): void {
  const { joinedSince } = fencing;
  if (record.outcome === "pending") joinedSince.delete(record.target);
  // Else its watchdog has spared it, say, or it is in a later incarnation.
  else if (saysOff(record) && record.over !== true && !joinedSince.has(record.target)) {
    if (!isLate) dropFenced(node, membership, fencing, record);
  }
}

function dropFenced(
  node: ThisNode,
  membership: Membership,
  fencing: FencingState,
  record: FencingRecord,
): void {
  const { target: name, incarnation: fenced } = record;
  const incarnation = node.view?.peers.find((peer) => peer.name === name)?.incarnation;
  if (incarnation === undefined || incarnation !== fenced) return;
  const { now } = node;
  const echoUntil = now + ECHO_MS;
  const silentBy = echoUntil + MISSED_INTERVALS * node.definition.messaging.advertIntervalMs;
  const said = membership.said(now, name);
  fencing.fencedIncarnations.set(name, { incarnation, record, echoUntil, silentBy, said });
  const reason = "silent";
  const event = {
    kind: "peer-down",
    node: name,
    incarnation,
    reason,
    lastHeard: now,
    at: now,
  } as const;
  node.events.add("membership", { kind: "peer", event });
}

/** Whether an event is of the incarnation of a node that was fenced a moment ago: it is an echo. */
export function isOfFencedIncarnation(
  node: ThisNode,
  fencing: FencingState,
  event: PeerEvent,
): boolean {
  if (event.kind !== "peer-up" && event.kind !== "peer-advert" && event.kind !== "peer-down") {
    return false;
  }
  const { fencedIncarnations } = fencing;
  const fenced = fencedIncarnations.get(event.node);
  if (fenced === undefined) return false;
  if (event.kind === "peer-down") {
    if (event.incarnation === fenced.incarnation) fenced.said = undefined;
    return false;
  }
  const isSame = event.incarnation <= fenced.incarnation;
  if (isSame && node.now < fenced.echoUntil) {
    fenced.said = event;
    return true;
  }
  fencedIncarnations.delete(event.node);
  if (isSame) node.out.push(notOff(fenced.record));
  return false;
}

/** Who is still heard after that time was not switched off, and is a member like any other. */
export function hearSpared(node: ThisNode, fencing: FencingState): void {
  for (const [name, { record, said, silentBy }] of fencing.fencedIncarnations) {
    if (said === undefined || node.now < silentBy) continue;
    fencing.fencedIncarnations.delete(name);
    node.out.push(notOff(record));
    node.events.add("membership", { kind: "peer", event: { ...said, at: node.now } });
  }
}

function proposeOnce(fencing: FencingState, id: string, act: () => void): void {
  const { ending } = fencing;
  if (ending.has(id)) return;
  ending.add(id);
  act();
}

function settled(
  node: NodeFacts,
  fencing: FencingState,
  id: string,
): (result: { readonly ok: boolean }) => void {
  return ({ ok }) => {
    fencing.ending.delete(id);
    if (!ok) fencing.retryAt ??= node.now + PROPOSE_AGAIN_MS;
  };
}
