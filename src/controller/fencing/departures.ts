import { openFencing, saysOff } from "../../cib/away-nodes.ts";
import type { Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { DepartureRecord, FencingRecord } from "../../model/cluster/cib.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { withSelfReported } from "../planning/left-active.ts";
import { noteAhead, notedAhead } from "../planning/left-ahead.ts";
import { staysActive } from "../planning/stays-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { countsAsFenced } from "./fencing-records.ts";
import type { FencingState } from "./fencing-state.ts";
import { recordDisarming } from "./member-records.ts";
import { survivalNote } from "./not-off.ts";
import { fencingsBack, isKeptOut, mayRejoin } from "./returned-nodes.ts";

/** The delay before a failed proposal is repeated. */
const PROPOSE_AGAIN_MS: Millis = 500;

/** Frames that a node sent before it was fenced arrive within this time. */
const ECHO_MS: Millis = 2_000;

/** The failure detector needs at most slightly more than three intervals. */
const MISSED_INTERVALS = 5;

/**
 * Keeps the CIB's records of how nodes departed.
 *
 * Theory of operation: the DC sees whether a node was fenced, left cleanly or was lost. A later DC needs that too,
 * or after a restart it would fence a node that it has never seen. Every departure that needs no further fencing
 * is therefore recorded with the node's incarnation: fencings in `fencing`, clean leaves in `departures`.
 *
 * 1. A clean leave is committed before the node may go or, if that is impossible, as soon as possible after its
 *    goodbye. Unmanaged resources are not stopped. The record lists them, and they count as active there
 *    (`left-active.ts`) until the record ends or the node is fenced or confirmed off.
 * 2. A record applies to a node outside the view unless a later incarnation was heard. A member with such a record
 *    is leaving. No DC starts anything on it, because the record would apply if the node were lost before it goes.
 * 3. A record ends when the node is a member again: after a leave, in a later incarnation; after a fencing, in any
 *    incarnation, once it runs no stale copies (`returned-nodes.ts`). The end is committed before
 *    anything is planned. Otherwise, if the node were lost again, a DC would treat the resources started there
 *    since as stopped. Nodes that have not seen it return also forget its departure, because they may become DC.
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
    } else if (how !== "left" && fencing.overlaps.unresolved(node, name) !== undefined) {
      status.setDeparture(name, "lost");
    } else if (how !== "left" && countsAsFenced(records, name, heard)) {
      status.setDeparture(name, "fenced");
    } else if (how === "fenced" && openFencing(records, name) === undefined) {
      status.setDeparture(name, "lost");
    } else if (how === undefined && notedAhead(node, name).length > 0) {
      status.setDeparture(name, "lost");
    }
  }
}

/** Rule 3 on other nodes: forgets a leave whose record has ended because the node rejoined. */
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

/** Rule 3: the members that a record says are away. Nothing is planned while there are any. */
export function returningMembers(node: NodeFacts, fencing: FencingState): string[] {
  if (!isDc(node)) return [];
  // The same applies to a record that is being committed: if lost again, the node must have run nothing since.
  const committing = fencing.uncommitted.flatMap(({ isBack, record }) => (isBack ? record : []));
  const back = fencingsBack(node, fencing).filter(
    ({ target }) => !isKeptOut(node, fencing, target),
  );
  const fenced = [...committing, ...back].map(({ target }) => target);
  return [...new Set([...fenced, ...departuresBack(node)])];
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
    if (!mayRejoin(node, fencing, record.target)) continue;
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
 * Records the goodbyes that this node heard, if their record is missing or omits active resources. The record
 * names the incarnation that said goodbye; a later one may already be running in an unknown state.
 */
function recordGoodbyes(node: ThisNode, status: CollectedStatus, fencing: FencingState): void {
  for (const { name } of node.definition.nodes) {
    const incarnation = status.goodbye(name);
    if (incarnation === undefined) continue;
    const known = node.cib.departures?.find((each) => each.node === name);
    if (known !== undefined && known.incarnation > incarnation) continue;
    const recorded = known?.incarnation === incarnation ? (known.active ?? []) : [];
    const active = withSelfReported(recorded, status.stays(name));
    if (known?.incarnation === incarnation && active === recorded) continue;
    const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
    const id = `goodbye ${name}`;
    const command = { kind: "record-departure", departure } as const;
    proposeOnce(fencing, id, () => node.events.propose(command, settled(node, fencing, id)));
  }
}

/**
 * Commits the clean leave of a member that has nothing left to stop, then calls `then` to release it. If the
 * commit fails, the node may still go, because its goodbye will be recorded.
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
  recordDisarming(node, coordinator, name);
  const active = staysActive(coordinator, name);
  const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
  node.events.propose({ kind: "record-departure", departure }, then);
}

/** An empty list is omitted, so that the record keeps its original format. */
function activeField(active: readonly LeftActive[]): Pick<DepartureRecord, "active"> {
  return active.length === 0 ? {} : { active };
}

/**
 * Handles a committed fencing record. Every node drops a fenced member from its view at once, without waiting for
 * the failure detector. Otherwise plans would still use the member, and a new DC would assume that it has returned
 * and fence it again once it is lost. A record that arrives late is ignored, because the member may have been
 * spared or have returned long ago.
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
  // A node that has joined since was spared by its watchdog, for example, or has restarted.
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

/** Whether an event is a delayed frame from an incarnation that was just fenced. */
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
  if (isSame) node.out.push(survivalNote(fenced.record));
  return false;
}

/** Takes fenced nodes back into the view if they are still heard after `silentBy`, since they were not switched off. */
export function readmitSurvivors(node: ThisNode, fencing: FencingState): void {
  for (const [name, { record, said, silentBy }] of fencing.fencedIncarnations) {
    if (said === undefined || node.now < silentBy) continue;
    fencing.fencedIncarnations.delete(name);
    node.out.push(survivalNote(record));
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
