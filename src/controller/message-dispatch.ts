import { parseRaftMessage } from "../consensus/raft-codec.ts";
import type { RestartInput } from "./contracts/machine-inputs.ts";
import { isQuorate } from "./contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "./contracts/node-message.ts";
import { concernsHealth } from "./contracts/status-delta.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ActiveDefinition } from "./definition/active-definition.ts";
import { keepOwnState } from "./definition/state-conflict.ts";
import { acceptLoss } from "./definition/state-recovery.ts";
import { type HostLoad, reportLoad } from "./host/node-load.ts";
import { askToLeave, type LeavePlanning } from "./leadership/clean-leave.ts";
import { answerCollect, collectAgain } from "./leadership/coordinator-link.ts";
import { releaseUnplanned } from "./leadership/leave-permission.ts";
import type { LeaveSequence } from "./leadership/leave-sequence.ts";
import { adoptPeerDefinition } from "./new-definition.ts";
import type { NodeParts } from "./node-parts.ts";
import { sendAwaitedNodes } from "./peers/restart-grace.ts";
import type { Coordinator } from "./planning/coordinator.ts";
import type { FailbackMemory } from "./planning/failback-memory.ts";
import { acceptConfirmation } from "./takeover/confirmations.ts";
import type { TimelineSync } from "./timeline/timeline-sync.ts";

/** Routes a message from a peer, or from this node itself, to the responsible part. */
export function receive(parts: NodeParts, from: string, message: NodeMessage): void {
  const { node, peers, fencing } = parts;
  const { coordinator } = parts.planning;
  const activeDefinition = parts.definition.active;
  switch (message.t) {
    case "raft":
    case "definition":
    case "disk":
    case "accept-loss":
    case "choose-state":
    case "former-records":
      receiveAboutState(parts, from, message);
      break;
    case "recovery":
      receiveRecovery(parts, from, message);
      break;
    case "collect":
      receiveCollect(parts, from, message.by);
      break;
    case "order":
      parts.holds.orders.receive(from, message);
      break;
    case "ask":
      node.events.add("router", { kind: "ask", from, id: message.id, request: message.request });
      break;
    case "answer":
      if (fencing.liveness.answered(from, message.id)) break;
      node.events.add("router", { kind: "answer", from, id: message.id, reply: message.reply });
      break;
    case "history":
    case "failbacks":
      receiveSharedState(node, parts.planning.failbacks, parts.reports.sharing, from, message);
      break;
    case "back-soon":
    case "back-soon-noted":
    case "awaited":
      node.events.add("restarts", restartInput(from, message));
      break;
    case "confirmed":
    case "self-fence":
    case "counted-off":
    case "still-active":
      receiveAboutFenced(parts, from, message);
      break;
    case "clock":
      peers.trust.heardClock(from, message.wall);
      break;
    case "holds":
      coordinator.status.setHolds(from, message.holds);
      break;
    case "load":
      node.events.add("coordinator", { kind: "load", node: from, part: message.part });
      break;
    case "unfence":
    case "device":
      receiveDeviceCall(parts, from, message);
      break;
    case "ask-me":
      parts.leadership.attachment.noteMember(message.term);
      collectAgain(node, coordinator.status, from);
      break;
    case "leaving":
      receiveLeaving(node, activeDefinition, coordinator, from, message);
      break;
    default:
      if (message.by.term === node.by?.term) receiveReport(parts, from, message);
  }
}

function receiveDeviceCall(
  { fencing }: NodeParts,
  from: string,
  message: Extract<NodeMessage, { t: "unfence" | "device" }>,
): void {
  if (message.t === "unfence") fencing.unfencing.ordered(from, message);
  else if (message.step === "ready" || message.step === "result")
    fencing.calls.receive(from, message);
  else fencing.delegated.receive(from, message);
}

/** Handles messages about a node that is off, or is to be. */
function receiveAboutFenced(
  { node, fencing, planning }: NodeParts,
  from: string,
  message: Extract<NodeMessage, { t: "confirmed" | "self-fence" | "counted-off" | "still-active" }>,
): void {
  if (message.t === "confirmed") {
    const { target } = message;
    const isAway = !node.members().has(target) && !isQuorate(node);
    if (isAway) acceptConfirmation(fencing, message);
    return;
  }
  if (message.t === "self-fence") fencing.watchdog.ordered(from, message);
  else if (message.t === "still-active") {
    fencing.returned.answered(from, message);
    fencing.departures.update();
  }
  // A deposed DC may not know that the record has ended.
  else if (message.by.term >= Math.max(planning.executor.term, node.election.term))
    fencing.stale.asked(from, message);
  node.events.later(() => {
    fencing.returned.reconcile();
    fencing.stale.reconcile();
  });
}

/** Handles messages about the replicated state and its storage. */
function receiveAboutState(
  parts: NodeParts,
  from: string,
  message: Extract<
    NodeMessage,
    { t: "raft" | "definition" | "disk" | "accept-loss" | "choose-state" | "former-records" }
  >,
): void {
  const { node } = parts;
  if (message.t === "raft") {
    const body = parseRaftMessage(message.body);
    const incarnation = node.incarnations.get(from) ?? 0;
    if (body !== undefined) node.events.add("cib", { kind: "message", from, incarnation, body });
  } else if (message.t === "definition") adoptPeerDefinition(parts, from, message);
  else if (message.t === "disk") parts.peers.trust.disks.receive(node, from, message.detail);
  else if (message.t === "choose-state") keepOwnState(node, message.author);
  else if (message.t === "former-records") parts.takeover.receiveRecords(from, message);
  else acceptLoss(node, message.author);
}

function receiveRecovery(
  { node, definition: { store }, peers, planning, fencing, takeover }: NodeParts,
  from: string,
  message: Extract<NodeMessage, { t: "recovery" }>,
): void {
  const { status } = planning.coordinator;
  if (message.step === "survey" || message.step === "continue")
    takeover.survivor.receive({ node, store, peers, status, fencing }, from, message);
  else takeover.recovery.receive(node, from, message.id, message);
}

/** A coordinator asks for the status of this node. */
function receiveCollect(parts: NodeParts, from: string, by: Coordination): void {
  const { node, peers } = parts;
  const { leave, attachment } = parts.leadership;
  sendAwaitedNodes(node, peers.restarts, from);
  answerCollect(node, attachment, parts, from, by);
  peers.trust.collected();
  node.events.later(() => {
    resendLoadAndLeave(node, leave, parts.definition.active, parts.planning, parts.host.load);
  });
}

function restartInput(
  from: string,
  message: Extract<NodeMessage, { t: "back-soon" | "back-soon-noted" | "awaited" }>,
): RestartInput {
  switch (message.t) {
    case "back-soon":
      return { kind: "back-soon", node: from, forMs: message.forMs };
    case "back-soon-noted":
      return { kind: "noted", node: from };
    case "awaited": {
      const { node, incarnation, forMs } = message;
      return { kind: "awaited", node, incarnation, forMs };
    }
  }
}

/** Handles a request to leave or, with `active`, the list of resources that a node leaves running. */
function receiveLeaving(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  from: string,
  { active }: Extract<NodeMessage, { t: "leaving" }>,
): void {
  const { status, runner } = coordinator;
  if (active !== undefined) {
    status.setStays(from, active);
    return;
  }
  // The request repeats every second and must not abort the transition that handles it.
  if (status.setLeaving(from) || runner.isIdle) {
    node.events.add("coordinator", { kind: "replan", reason: `${from} wants to leave` });
  }
  releaseUnplanned(node, activeDefinition, coordinator, from);
}

/** Stores state that is shared with all members so that it survives the loss of the DC. */
function receiveSharedState(
  node: ThisNode,
  failbacks: FailbackMemory,
  sharing: TimelineSync,
  from: string,
  message: Extract<NodeMessage, { t: "history" | "failbacks" }>,
): void {
  if (message.t === "history") {
    const { timeline } = node.incidents;
    const wasSolved = !timeline.mayBeUnsolved;
    sharing.heard(node.now, from, node.incarnations.get(from) ?? 0, message);
    // A returning node may bring an open incident, which is checked when the next plan settles.
    if (wasSolved && timeline.mayBeUnsolved) {
      const reason = `${from} reports an incident that is not over`;
      node.events.add("coordinator", { kind: "replan", reason });
    }
  }
  // A node that has since become the coordinator has newer data.
  else if (node.by === undefined) failbacks.hear(message.waiting);
}

/** Sends a collecting coordinator the facts that are not part of the status. */
function resendLoadAndLeave(
  node: ThisNode,
  leave: LeaveSequence,
  activeDefinition: ActiveDefinition,
  planning: LeavePlanning,
  load: HostLoad,
): void {
  if (load.part !== 1) reportLoad(node, load);
  if (leave.active) askToLeave(node, leave, activeDefinition, planning);
}

/** Handles a report to the coordinator. A member may report only about itself. */
function receiveReport(
  parts: NodeParts,
  from: string,
  message: Extract<NodeMessage, { t: "status" | "delta" | "result" | "done" }>,
): void {
  const { node } = parts;
  switch (message.t) {
    case "status":
      if (message.status.node !== from) break;
      node.events.add("coordinator", { kind: "status", status: message.status });
      break;
    case "delta":
      if (message.delta.node !== from) break;
      if (concernsHealth(message.delta)) {
        parts.reports.outages.changed(node.now);
      }
      node.events.add("coordinator", { kind: "delta", delta: message.delta });
      break;
    case "result":
      if (message.result.node !== from) break;
      if (parts.requests.failing.awaits(message.result)) {
        node.events.add("failing", { kind: "result", result: message.result });
        break;
      }
      if (!parts.retries.routine.isRoutine(message.result)) {
        node.incidents.result(message.result, node.wall());
      }
      node.events.add("retries", { kind: "result", result: message.result });
      node.events.add("coordinator", { kind: "result", result: message.result });
      break;
    case "done": {
      const { key, ok } = message;
      parts.requests.cleanups.answered(from, key, ok);
      if (
        parts.fencing.watchdogWaits.answered(key, ok) ||
        parts.fencing.unfencing.answered(from, message)
      )
        break;
      const detail = message.detail === undefined ? {} : { detail: message.detail };
      node.events.add("coordinator", { kind: "done", key, node: from, ok, ...detail });
    }
  }
}
