import type { WallTime } from "../core/units.ts";
import type { PeerEvent } from "../model/cluster/peer.ts";
import { siteOf } from "../model/definition/node-sites.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import { storeFailed } from "./cib-changes.ts";
import type { NodeInput } from "./contracts/node-io.ts";
import { decodeMessage } from "./contracts/node-message.ts";
import { agentFacts, reportUnfenceResult } from "./fencing/node-unfencing.ts";
import { withOwnWatchdog } from "./fencing/own-watchdog.ts";
import { noteBootStarts } from "./host/boot-starts.ts";
import { hostLoad } from "./host/node-load.ts";
import { beginLeave } from "./leadership/clean-leave.ts";
import { receive } from "./message-dispatch.ts";
import type { NodeParts } from "./node-parts.ts";
import { clockRead, noteWriteSuccess } from "./peers/node-trust.ts";
import { ownAttribute, withDefaultNode } from "./requests/attribute-requests.ts";
import { readSetting, refuseOptionChange } from "./requests/setting-requests.ts";
import { isCutOff } from "./settle-grace.ts";
import { peerEvent, peersLost } from "./view-changes.ts";

/** Routes an input from the driver to the responsible part. */
export function takeInput(parts: NodeParts, input: Exclude<NodeInput, { kind: "tick" }>): void {
  const { node } = parts;
  switch (input.kind) {
    case "clock":
      readClock(parts, input.wall);
      break;
    case "peer":
      readPeerEvent(parts, input.event);
      break;
    case "losses":
      peersLost(node, parts.peers, parts.definition, parts.fencing, input.events);
      break;
    case "stored":
      noteWriteSuccess(node, parts.peers.trust, parts.planning.executor, input.token);
      node.events.add("cib", { kind: "stored", id: input.token });
      break;
    case "store-failed":
      storeFailed(node, parts.peers.trust, input.message);
      break;
    case "agent-done":
    case "unit-state":
      node.events.add("lrm", input);
      break;
    case "probed":
      node.events.add("checks", input);
      break;
    case "host-answer":
      node.events.add("hostRequests", input);
      break;
    case "server-checked":
      node.events.add("balancer", { ...input, kind: "checked" });
      break;
    case "forwarding":
      node.events.add("balancer", input);
      break;
    case "network":
    case "address-claimed":
      break;
    case "host-load":
      hostLoad(node, parts.host.load, input.perCore);
      break;
    case "device-done":
      deviceDone(parts, input);
      break;
    case "fence-agents":
      agentFacts(node, parts.definition.active, parts.fencing, input.facts);
      break;
    case "boot-services":
      parts.host.boots.services = input.services;
      noteBootStarts(node, parts.planning.executor, parts.host.boots);
      break;
    case "was-down":
      node.incidents.returned(node.self, input.since, node.wall());
      break;
    case "watchdog-state":
      node.events.add("selfFence", { kind: "device", state: input.state });
      break;
    case "tie-breaker-answer":
      node.events.add("arbitration", { kind: "answer", id: input.id, answer: input.answer });
      break;
    case "request":
      readRequest(parts, input.requestId, input.request);
      break;
    case "shutdown":
      if (input.mode === "leave") beginLeave(node, parts.leadership.leave, parts.planning.executor);
      else node.events.add("restarts", { kind: "begin", isCutOff: isCutOff(parts) });
      break;
  }
}

function deviceDone(
  { node, fencing }: NodeParts,
  { runId, outcome }: Extract<NodeInput, { kind: "device-done" }>,
): void {
  if (reportUnfenceResult(node, fencing, runId, outcome)) return;
  if (!fencing.delegated.done(node, runId, outcome)) fencing.calls.done(node, runId, outcome);
}

function readClock(parts: NodeParts, wall: WallTime): void {
  const { node } = parts;
  const expected = node.wall();
  node.clock.read(wall, node.now);
  clockRead(node, parts.peers.trust, expected);
  parts.planning.coordinator.setWall(wall);
}

function readPeerEvent(parts: NodeParts, event: PeerEvent): void {
  const { node } = parts;
  if (event.kind === "message") readMessage(parts, event);
  else {
    parts.grace.heard(node, event);
    parts.peers.releases.heard(event);
    if (event.kind === "self-paused") {
      parts.standing.held.paused();
      parts.fencing.stale.paused(node, event.ms, "node");
    }
    peerEvent(node, parts.peers, parts.definition, parts.fencing, event);
  }
}

/** A peer may see us in its view a moment before we see it in ours: Raft needs no view. */
function readMessage(parts: NodeParts, event: Extract<PeerEvent, { kind: "message" }>): void {
  const message = decodeMessage(event.payload);
  parts.peers.incarnations.set(event.node, event.incarnation);
  if (message !== undefined) receive(parts, event.node, message);
}

function readRequest(parts: NodeParts, requestId: number, request: ControlRequest): void {
  const { node } = parts;
  const respond = (answer: ControlReply): void => {
    const reply =
      request.method === "status" ? withOwnWatchdog(node, parts.fencing, answer) : answer;
    node.out.push({ kind: "reply", requestId, reply });
  };
  if (request.method === "leave") {
    respond({ ok: true, result: {} });
    beginLeave(node, parts.leadership.leave, parts.planning.executor);
    return;
  }
  if (request.method === "setting") {
    const { policy } = parts.definition.active.policy(node.cib, node.wall());
    respond(readSetting(policy, request, siteOf(node.definition.nodes, node.self)));
    return;
  }
  const reply =
    request.method === "attribute"
      ? (refuseOptionChange(request) ?? ownAttribute(node, parts.planning.executor, request))
      : undefined;
  if (reply !== undefined) respond(reply);
  else {
    node.events.add("router", {
      kind: "request",
      request: withDefaultNode(node.self, request),
      respond,
    });
  }
}
