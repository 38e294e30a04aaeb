import type { WallTime } from "../core/units.ts";
import type { PeerEvent } from "../model/cluster/peer.ts";
import { siteOf } from "../model/definition/node-sites.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import { storeFailed } from "./cib-changes.ts";
import type { NodeInput } from "./contracts/node-io.ts";
import { decodeMessage } from "./contracts/node-message.ts";
import { reconcileMoved } from "./definition/moved-nodes.ts";
import { noteBootStarts } from "./host/boot-starts.ts";
import { hostLoad } from "./host/node-load.ts";
import { beginLeave } from "./leadership/clean-leave.ts";
import { receive } from "./message-dispatch.ts";
import type { NodeParts } from "./node-parts.ts";
import { ownAttribute, withDefaultNode } from "./requests/attribute-requests.ts";
import { readSetting, refuseOptionChange } from "./requests/setting-requests.ts";
import { isCutOff } from "./silence/grace-parts.ts";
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
      parts.peers.trust.written(input.token);
      node.events.add("cib", { kind: "stored", id: input.token });
      break;
    case "store-failed":
      storeFailed(node, parts.peers.trust, input.message);
      break;
    case "agent-done":
    case "unit-state":
      if (input.kind === "agent-done") parts.host.addresses.take(input);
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
      readNetwork(parts, input);
      break;
    case "host-load":
      hostLoad(node, parts.host.load, input.perCore);
      break;
    case "device-done":
      deviceDone(parts, input);
      break;
    case "fence-agents":
      parts.fencing.agents.learn(input.facts);
      break;
    case "boot-services":
      readBootServices(parts, input.services);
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
      else {
        const { seats } = parts.peers.membership;
        node.events.add("restarts", { kind: "begin", isCutOff: isCutOff(parts), seats });
      }
      break;
  }
}

function readNetwork(
  { node, host, definition }: NodeParts,
  input: Extract<NodeInput, { kind: "network" | "address-claimed" }>,
): void {
  host.addresses.take(input);
  if (input.kind === "network")
    reconcileMoved(node, definition.active, definition.store, input.state);
}

function deviceDone(
  { fencing }: NodeParts,
  { runId, outcome }: Extract<NodeInput, { kind: "device-done" }>,
): void {
  if (fencing.unfencing.done(runId, outcome)) return;
  if (!fencing.delegated.done(runId, outcome)) fencing.calls.done(runId, outcome);
}

function readBootServices(
  { node, planning, host }: NodeParts,
  services: Extract<NodeInput, { kind: "boot-services" }>["services"],
): void {
  host.boots.services = services;
  noteBootStarts(node, planning.executor, host.boots);
}

function readClock(parts: NodeParts, wall: WallTime): void {
  const { node } = parts;
  const expected = node.wall();
  node.clock.read(wall, node.now);
  parts.peers.trust.clockRead(expected);
  parts.planning.coordinator.setWall(wall);
}

function readPeerEvent(parts: NodeParts, event: PeerEvent): void {
  const { node } = parts;
  if (event.kind === "message") readMessage(parts, event);
  else {
    parts.grace.heard(node, event);
    parts.peers.versions.heard(event);
    if (event.kind === "self-paused") {
      parts.fencing.stale.paused(event.ms, "node");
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
      request.method === "status" ? parts.fencing.watchdog.withOwnReport(answer) : answer;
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
