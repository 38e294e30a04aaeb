import { note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { coordinatorOf, isDc, isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { handOver } from "../fencing/dc-handover.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { isPlanned } from "./leave-permission.ts";
import { LEAVE_TIMEOUT_MS, type LeaveSequence, type LeaveStep } from "./leave-sequence.ts";

/** How long a node outside the plan waits for permission to leave. */
const UNANSWERED_MS: Millis = 1_000;

export interface LeavePlanning {
  readonly executor: OrderExecutor;
  readonly coordinator: Coordinator;
}

/** This node is asked to leave the cluster. */
export function beginLeave(node: ThisNode, leave: LeaveSequence, executor: OrderExecutor): void {
  if (leave.active) return;
  const resources = executor.activeResources();
  const what =
    resources.length === 0
      ? "nothing runs here"
      : "the resources of this node are moved away first";
  node.out.push(note("info", "leaving", `asked to leave: ${what}`, { resources }));
  node.events.add("leave", { kind: "begin" });
}

/** Performs steps of a clean leave. */
export function leaveSteps(
  node: ThisNode,
  leave: LeaveSequence,
  activeDefinition: ActiveDefinition,
  planning: LeavePlanning,
  steps: readonly LeaveStep[],
): void {
  const { executor } = planning;
  for (const step of steps) {
    switch (step) {
      case "ask":
        askToLeave(node, leave, activeDefinition, planning);
        break;
      case "tell-waiting":
        logLeaveWait(node, leave, executor);
        break;
      case "stop-alone":
        stopAll(node, "it is leaving, and there is no DC");
        break;
      case "stop-late":
        stopAll(
          node,
          `it is leaving, and the cluster has not moved its resources in ${LEAVE_TIMEOUT_MS / 1_000} s`,
        );
        break;
      case "tell-what-stays":
        reportLeftActive(node, executor);
        break;
      case "hand-over":
        node.events.add("cib", { kind: "leave" });
        break;
      case "say-goodbye":
        // Peers may not know of the leave or the last stops, and this disk may never return.
        node.incidents.leaves(
          node.self,
          node.wall(),
          executor.leftActive().map(({ resource }) => resource),
        );
        node.events.add("sharing", { kind: "hurry" });
        node.events.later(() => node.out.push({ kind: "messaging", command: { kind: "leave" } }));
        break;
      case "exit":
        node.events.add("selfFence", { kind: "left" });
        node.events.later(() =>
          node.out.push({ kind: "exit", code: 0, reason: "left the cluster", hasLeft: true }),
        );
        break;
    }
  }
}

function stopAll(node: ThisNode, reason: string): void {
  if (node.definition.choices.isObserving) node.events.add("leave", { kind: "released" });
  else node.events.add("lrm", { kind: "stop-all", reason });
}

/** Continues the leave once the cluster has nothing more to move away. */
export function releaseHere(
  node: ThisNode,
  leave: LeaveSequence,
  activeDefinition: ActiveDefinition,
  executor: OrderExecutor,
): void {
  // No plan covers resources that were started before this node became a witness.
  const isForgotten =
    !isPlanned(node, activeDefinition, node.self) && executor.activeResources().length > 0;
  if (isForgotten && leave.active) stopAll(node, "it is leaving, and no plan stops its resources");
  else node.events.add("leave", { kind: "released" });
}

/** Reports the resources that must not be stopped, so that peers do not start a second copy. */
function reportLeftActive(node: ThisNode, executor: OrderExecutor): void {
  const active = executor.leftActive();
  if (active.length === 0) return;
  const resources = active.map(({ resource }) => resource);
  const message =
    `unmanaged resources stay active here: ${resources.join(", ")}; ` +
    `the cluster does not start them elsewhere until this node is back, or ` +
    `\`paceline fence confirm ${node.self}\` confirms that it is off`;
  node.out.push(note("warn", "left-active", message, { resources }));
  for (const name of node.members().keys()) {
    if (name !== node.self) node.send(name, { t: "leaving", active });
  }
}

/** Logs the reason for the delay, since `systemctl stop` prints nothing while it waits. */
function logLeaveWait(node: ThisNode, leave: LeaveSequence, executor: OrderExecutor): void {
  const coordinator = coordinatorOf(node);
  const resources = executor.activeResources();
  const what =
    resources.length === 0
      ? `${coordinator ?? "the cluster"} has not yet allowed this node to leave`
      : `the resources are moved away first (${resources.join(", ")})`;
  const seconds = Math.ceil(leave.patience(node.now) / 1_000);
  const message =
    `still leaving: ${what} (\`paceline status\` shows the reason for the delay); ` +
    `in ${seconds} s everything is stopped here and this node leaves anyway`;
  node.out.push(note("warn", "leave-waits", message, { resources }));
}

export function askToLeave(
  node: ThisNode,
  leave: LeaveSequence,
  activeDefinition: ActiveDefinition,
  planning: LeavePlanning,
): void {
  const coordinator = coordinatorOf(node);
  // A coordinator of an earlier release never allows such a node to leave.
  const isUnanswered = leave.askedFor(node.now) >= UNANSWERED_MS && !mayBeWindingDown(node);
  if (isUnanswered && !isPlanned(node, activeDefinition, node.self)) {
    releaseHere(node, leave, activeDefinition, planning.executor);
    return;
  }
  if (coordinator === undefined || activeDefinition.isDisputed) return;
  node.events.add("leave", { kind: "heard" });
  node.send(coordinator, { t: "leaving" });
  if (coordinator === node.self) leaveDcRole(node, leave, planning);
}

/** Whether the DC may be delaying the leave on purpose (`wind-down.ts`). */
function mayBeWindingDown(node: ThisNode): boolean {
  const dc = isQuorate(node) ? coordinatorOf(node) : undefined;
  return dc !== undefined && watchdogWait(node.definition) > 0;
}

/**
 * Transfers the DC role away from an idle, leaving node. A coordinator shuts down last in its own
 * plan, after the fencing of other nodes, which may never succeed. It completes a wind-down itself,
 * since a successor might start resources again before it learns of the leave.
 */
function leaveDcRole(node: ThisNode, leave: LeaveSequence, planning: LeavePlanning): void {
  const { executor, coordinator } = planning;
  const isIdle = executor.activeResources().length === 0 && executor.load() === 0;
  if (!isIdle || !leave.isOverdue(node.now) || !isDc(node) || coordinator.isWindingDown) return;
  handOver(node);
}

/**
 * Continues the leave after this node has stopped its resources. If a stop failed, it exits without
 * a goodbye, because a node that left cleanly is never fenced. The guardian then retries the stop,
 * and the peers treat the node as lost.
 */
export function allStopped(node: ThisNode, leave: LeaveSequence, failed: readonly string[]): void {
  if (failed.length > 0) {
    const names = failed.join(", ");
    node.out.push(note("error", "stop-failed", `still active after the stop: ${names}`));
    if (leave.active) {
      const reason = `exits without leaving cleanly: still active after the stop: ${names}`;
      node.out.push({ kind: "exit", code: 0, reason });
      return;
    }
  }
  node.events.add("leave", { kind: "stopped" });
}
