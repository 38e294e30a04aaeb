import { carriedOver } from "../cib/carried-state.ts";
import type { ControlReply, ControlRequest } from "../model/reports/control.ts";
import { managedBlocks } from "./blocks/managed-blocks.ts";
import { coordinatorOf, isDc, isQuorate } from "./contracts/node-facts.ts";
import { ok, type Respond } from "./contracts/replies.ts";
import { chooseState } from "./definition/state-conflict.ts";
import { recover } from "./definition/state-recovery.ts";
import { forecastKey, liveWorld } from "./live-world.ts";
import { isAtRest } from "./member-work.ts";
import type { NodeParts } from "./node-parts.ts";
import { statusQuestion, statusReport } from "./node-report.ts";
import { allRemnants } from "./remnants/remnants.ts";
import { lastRuns } from "./reports/last-runs.ts";
import { coordinatorAttribute } from "./requests/attribute-requests.ts";
import { type CleanupRequest, Cleanups } from "./requests/cleanup-requests.ts";
import { handleDrillRequest } from "./requests/drill-requests.ts";
import { handleFailRequest } from "./requests/fail-requests.ts";
import { handleFenceRequest } from "./requests/fence-requests.ts";
import type { RequestPorts } from "./requests/handler-ports.ts";
import { readLocally } from "./requests/local-reads.ts";
import { Requests } from "./requests/node-requests.ts";
import type { RouterPorts } from "./requests/request-router.ts";
import { type RunningCluster, refuseSettings } from "./requests/setting-refusals.ts";
import { staleSenderRefusal } from "./requests/stale-senders.ts";
import { refuseWhatIf, whatIfForecast } from "./requests/what-if-requests.ts";
import { fencingLimit } from "./settings/fencing-limit.ts";
import { acknowledgeState } from "./takeover/saved-states.ts";

export function makeRequests(parts: NodeParts): Requests {
  return new Requests(
    routerPorts(parts),
    requestPorts(parts),
    new Cleanups(parts.node, parts.planning.coordinator.status),
  );
}

function routerPorts(parts: NodeParts): RouterPorts {
  const { node } = parts;
  const { store } = parts.definition;
  const ports = requestPorts(parts);
  return {
    self: node.self,
    facts: node,
    now: () => node.now,
    // An operator must be able to see both sides of a conflict.
    coordinator: () =>
      store.lost.conflicting.has(coordinatorOf(node) ?? "") ? undefined : coordinatorOf(node),
    fencingLimit: () =>
      fencingLimit(node, parts.fencing.agents) + parts.fencing.manualTurns.longestWaitMs(),
    isEarlyFor: (request) => isEarlyFor(parts, request),
    refusal: (from, request) => staleSenderRefusal(node, parts.fencing, from, request),
    handle: (request, respond) => node.events.add("requests", { kind: "handle", request, respond }),
    alone: (request) => answerAlone(ports, request),
    askHost: (request, respond) =>
      node.events.add("hostRequests", { kind: "ask", request, respond }),
    recover: (request) =>
      request.method === "recover"
        ? recover(node, store, request.author)
        : chooseState(node, store, request),
    recoverCluster: (request, respond) => parts.takeover.recovery.handle(node, request, respond),
    isMember: (name) => node.members().has(name),
    send: (to, message) => node.send(to, message),
  };
}

/** Requests whose answers depend on the members' statuses. */
const NEED_STATUSES: ReadonlySet<ControlRequest["method"]> = new Set([
  ...(["status", "explain", "what-if", "simulate", "config-apply", "config-rollback"] as const),
  ...(["override-set", "cleanup", "confirm-stopped", "fail", "drill", "ticket", "record"] as const),
]);

function isEarlyFor({ node, definition, planning }: NodeParts, request: ControlRequest): boolean {
  if (node.by === undefined) return isQuorate(node) && coordinatorOf(node) === undefined;
  if (definition.store.isTransferring) return true;
  return NEED_STATUSES.has(request.method) && planning.coordinator.status.missing().length > 0;
}

function cleanUpParts(
  { node, definition: { active }, planning: { coordinator }, fencing, blocks, requests }: NodeParts,
  { resource, node: target }: CleanupRequest,
  respond: Respond,
): void {
  const wanted = resource === undefined ? undefined : active.expand(resource);
  fencing.overlaps.acknowledge(wanted, target);
  requests.cleanups.begin(active, resource, target, respond);
  const { policy } = active.policy(node.cib, node.wall());
  for (const block of managedBlocks(blocks.find(wanted, target), policy, coordinator))
    blocks.unblock(block);
}

export function requestPorts(parts: NodeParts): RequestPorts {
  const { node } = parts;
  const { coordinator } = parts.planning;
  const {
    fencing,
    takeover: { confirmations },
  } = parts;
  const activeDefinition = parts.definition.active;
  return {
    get quorate() {
      return isDc(node);
    },
    wall: () => node.wall(),
    cib: () => node.cib,
    definition: () => node.definition,
    report: (plan) => statusReport(parts, plan),
    statusQuestion: () => statusQuestion(parts),
    timeline: () => node.incidents.timeline,
    whatIf: (question, answer) => {
      const found = coordinator.inputFor(question);
      if (found === undefined) {
        answer(undefined);
        return;
      }
      const [policy, status, ...rest] = found;
      const { otherwise = (same) => same } = question;
      const input: typeof found = [policy, otherwise(status), ...rest];
      node.events.add("questions", { kind: "ask", input, answer });
    },
    dropQuestions: () => node.events.add("questions", { kind: "drop" }),
    withOverride: (override, removed) =>
      activeDefinition.withOverride(node.cib, override, node.wall(), removed),
    withDefinition: (next, carry, removed) =>
      activeDefinition.withDefinition(carriedOver(node.cib, carry), next, node.wall(), removed),
    ...forecastPorts(parts),
    refuseSettings: (next) => refuseSettings(runningCluster(parts), next),
    lastRuns: (instances) => lastRuns(coordinator.status, instances),
    settled: () => isAtRest(parts),
    remnants: () => allRemnants(parts),
    propose: (command, done) => node.events.propose(command, done),
    cleanup: (request, respond) => cleanUpParts(parts, request, respond),
    confirmStopped: (ids, author) => parts.blocks.confirm(ids, author),
    fail: (request, respond) => handleFailRequest(node, coordinator.status, request, respond),
    acknowledgeState: (request, respond) =>
      acknowledgeState(node, coordinator.status, request, respond),
    drill: (request, respond) => handleDrillRequest(node, coordinator.status, request, respond),
    fence: (request, respond) =>
      handleFenceRequest(node, { fencing, confirmations }, request, respond),
    attributesOf: (name) =>
      coordinator.status.isMember(name)
        ? (coordinator.status.get(name)?.attributes ?? {})
        : undefined,
    attribute: (request, respond) =>
      coordinatorAttribute(node, coordinator.status, parts.planning.executor, request, respond),
  };
}

function forecastPorts(
  parts: NodeParts,
): Pick<RequestPorts, "whatIfForecast" | "refuseWhatIf" | "forecastWorld" | "forecastKey"> {
  const {
    node,
    definition,
    planning: { coordinator },
  } = parts;
  return {
    whatIfForecast: (request) => whatIfForecast(node, definition.active, coordinator, request),
    refuseWhatIf: (request) => refuseWhatIf(node, coordinator.status, request),
    forecastWorld: (isLoss) => liveWorld(parts, isLoss),
    forecastKey: () => forecastKey(parts),
  };
}

function runningCluster({ node, planning, peers, definition }: NodeParts): RunningCluster {
  const { status } = planning.coordinator;
  return {
    node,
    status,
    links: peers.links,
    excused: definition.store.excused(),
    previousReleaseNodes: peers.versions.previousReleaseNodes(),
  };
}

/** Answers a request from local state while there is no coordinator, if possible. */
export function answerAlone(
  ports: RequestPorts,
  request: ControlRequest,
): ControlReply | undefined {
  switch (request.method) {
    case "config-show":
    case "config-history":
    case "timeline":
    case "fence-history":
      return readLocally(ports, request);
    case "status":
      return ok(ports.report(undefined));
    case "attribute": {
      if (request.action !== "get" || request.scope === "transient") return undefined;
      let reply: ControlReply | undefined;
      // A read needs no commit, so the callback runs synchronously.
      ports.attribute(request, (answer) => {
        reply = answer;
      });
      return reply;
    }
    default:
      return undefined;
  }
}
