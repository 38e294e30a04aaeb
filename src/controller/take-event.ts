import { fromBalancer } from "./balancing/node-services.ts";
import type { MachineInputs, RestartInput } from "./contracts/machine-inputs.ts";
import type { NodeEvent } from "./contracts/node-events.ts";
import { coordinatorOf, isDc } from "./contracts/node-facts.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import { fromRetries } from "./coordinator-duties.ts";
import { fromCoordinator } from "./coordinator-outputs.ts";
import { asTraced } from "./host/agent-tracing.ts";
import { fromChecks } from "./host/host-checks.ts";
import { allStopped, leaveSteps, releaseHere } from "./leadership/clean-leave.ts";
import { transferToIdleNode } from "./leadership/dc-choice.ts";
import type { LeaveSequence } from "./leadership/leave-sequence.ts";
import { fromCib } from "./new-definition.ts";
import { fromMembership } from "./new-view.ts";
import type { NodeParts } from "./node-parts.ts";
import {
  awaitNode,
  awaitOther,
  beginRestart,
  type Restarts,
  restartNoted,
  tickRestarts,
} from "./peers/restart-grace.ts";
import { fromArbitration, publishTieBreaker } from "./peers/tie-breaker-input.ts";
import { stepCoordinator } from "./planning/coordinator-inputs.ts";
import { saveConfirmedEntries } from "./reports/timeline-rules.ts";
import { fromFailing } from "./requests/fail-requests.ts";
import type { MemberOutput } from "./state/order-executor.ts";
import type { TimelineSync } from "./timeline/timeline-sync.ts";

/** Processes events until the queue is empty, and returns their number. */
export function takeEvents(parts: NodeParts): number {
  const { events } = parts.node;
  let count = 0;
  for (let event = events.next(); event !== undefined; event = events.next()) {
    takeEvent(parts, event);
    count += 1;
  }
  return count;
}

/**
 * Steps the machine that an event addresses and carries out its outputs. Machines are stepped only
 * here.
 */
function takeEvent(parts: NodeParts, event: NodeEvent): void {
  const { node, peers, requests, fencing, planning } = parts;
  const { coordinator, executor, questions } = planning;
  const { leave } = parts.leadership;
  const { now } = node;
  switch (event.to) {
    case "cib":
      fromCib(parts, parts.definition.store.step(now, event.input));
      break;
    case "membership":
      stepMembership(parts, event.input);
      break;
    case "arbitration":
      stepArbitration(parts, event.input);
      break;
    case "dcRole":
    case "coordinator":
      if (event.input.kind === "tick") coordinator.setWall(node.wall());
      fromCoordinator(parts, stepCoordinator(coordinator, now, event.input));
      break;
    case "router":
      requests.router.step(now, event.input);
      break;
    case "requests":
      requests.handler.step(now, event.input);
      break;
    case "failing":
      fromFailing(node, requests.failing.step(now, event.input));
      break;
    case "hostRequests":
      node.out.push(...requests.host.step(event.input));
      break;
    case "questions":
      for (const { answer, plan } of questions.step(now, event.input)) answer(plan);
      break;
    case "retries":
      fromRetries(node, parts.retries.step(event.input));
      break;
    case "checks":
      fromChecks(node, parts.host.checks.step(now, event.input));
      break;
    case "balancer":
      fromBalancer(node, executor, parts.balancing.step(now, event.input));
      break;
    case "lrm":
      stepLrm(parts, event.input);
      break;
    case "member":
      fromMember(parts, executor.step(now, event.input));
      break;
    case "selfFence":
      stepSelfFence(parts, event.input);
      break;
    case "fencer":
      for (const output of fencing.fencer.step(now, event.input)) fencing.carryOut(output);
      break;
    case "leave":
      leaveSteps(node, leave, parts.definition.active, planning, leave.step(now, event.input));
      break;
    case "calm":
      if (parts.leadership.dcChoice.step(node, event.input)) chooseDc(parts);
      break;
    case "sharing":
      shareTimeline(node, parts.reports.sharing, event.input);
      break;
    case "restarts":
      stepRestarts(node, peers.restarts, leave, event.input);
      break;
    case "rule":
      event.act();
      break;
  }
}

function stepArbitration(
  { node, peers, planning }: NodeParts,
  input: MachineInputs["arbitration"],
): void {
  const { releaseWaits, cutOff, arbitration } = peers;
  fromArbitration(node, releaseWaits, cutOff, arbitration.step(node.now, input));
  publishTieBreaker(node, arbitration, planning.executor);
}

function stepLrm(parts: NodeParts, input: MachineInputs["lrm"]): void {
  const { node, fencing, planning } = parts;
  if (input.kind === "stop-all" && fencing.stale.holdsStopAll(() => node.events.add("lrm", input)))
    return;
  fromMember(parts, planning.executor.lrm(node.now, input));
}

function stepSelfFence({ node, fencing }: NodeParts, input: MachineInputs["selfFence"]): void {
  node.out.push(...fencing.selfFence.step(node.now, input));
  // An idle node keeps its record when it exits, so that it can be fenced if it does not return.
  if (!fencing.selfFence.hasExited) fencing.watchdog.publish();
}

function stepMembership(parts: NodeParts, input: MachineInputs["membership"]): void {
  const { now } = parts.node;
  const { membership, listening } = parts.peers;
  fromMembership(parts, membership.step(now, input));
  if (input.kind === "tick") listening.tick(input.heardUntil ?? now, membership.joinsAt);
}

/** Sends peers the timeline entries that they lack. */
function shareTimeline(
  node: ThisNode,
  sharing: TimelineSync,
  { kind }: MachineInputs["sharing"],
): void {
  const { now } = node;
  if (kind === "hurry") sharing.hurry(now);
  for (const { to, ...history } of sharing.tick(now, coordinatorOf(node), node.members())) {
    node.send(to, { t: "history", ...history });
  }
  saveConfirmedEntries(node, sharing);
}

function stepRestarts(
  node: ThisNode,
  restarts: Restarts,
  leave: LeaveSequence,
  input: RestartInput,
): void {
  switch (input.kind) {
    case "tick":
      tickRestarts(node, restarts);
      break;
    case "begin":
      beginRestart(node, restarts, leave, input);
      break;
    case "back-soon":
      awaitNode(node, restarts, input.node, input.forMs);
      break;
    case "noted":
      restartNoted(node, restarts, input.node);
      break;
    case "awaited":
      awaitOther(node, restarts, input.node, input.incarnation, input.forMs);
      break;
  }
}

/** Carries out the outputs of the order executor. */
export function fromMember(parts: NodeParts, outputs: readonly MemberOutput[]): void {
  const { node } = parts;
  for (const output of outputs) {
    switch (output.kind) {
      case "tell":
        node.send(output.node, output.message);
        break;
      case "run":
        node.out.push({ kind: "run", command: asTraced(node, output.command) });
        break;
      case "released":
        if (!parts.leadership.leave.active) break;
        parts.fencing.watchdog.leaveWhenDisarmed(() =>
          releaseHere(
            node,
            parts.leadership.leave,
            parts.definition.active,
            parts.planning.executor,
          ),
        );
        break;
      case "announce":
        parts.host.addresses.announcer.request(node.now, "order");
        break;
      case "cut-off":
        parts.peers.cutOff.begin(output);
        break;
      case "all-stopped":
        allStopped(node, parts.leadership.leave, output.failed);
        break;
      default:
        node.out.push(output);
    }
  }
  if (parts.balancing.isWithholding) node.events.add("balancer", { kind: "resources-changed" });
}

function chooseDc(parts: NodeParts): void {
  const { node } = parts;
  // Only the node that began a fencing learns its result, and the idle node may be the target.
  if (parts.fencing.isBusy || !parts.fencing.returned.isEmpty)
    node.events.add("calm", { kind: "settled" });
  else if (isDc(node) && parts.planning.coordinator.settled) {
    transferToIdleNode(
      node,
      parts.peers.trust.distrusted,
      parts.leadership.leave,
      parts.planning.coordinator,
    );
  }
}
