import { note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import type { ChecksOutput, CheckTurned } from "../../lrm/health-checks.ts";
import { coordinatorOf, isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { handOver } from "../fencing/dc-handover.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { isPlanned } from "./leave-permission.ts";
import { type LeaveSequence, type LeaveStep, PATIENCE_MS } from "./leave-sequence.ts";

/** A node that runs nothing waits no longer than that for the word that it may go. */
const UNANSWERED_MS: Millis = 1_000;

/** This node is asked to leave the cluster. */
export function beginLeave(node: ThisNode, leave: LeaveSequence, member: OrderExecutor): void {
  if (leave.active) return;
  const resources = member.activeResources();
  const what = resources.length === 0 ? "nothing runs here" : "what runs here moves away first";
  node.out.push(note("info", "leaving", `asked to leave: ${what}`, { resources }));
  node.events.add("leave", { kind: "begin" });
}

/** Performs steps of a clean leave. */
export function leaveSteps(
  node: ThisNode,
  leave: LeaveSequence,
  force: ActiveDefinition,
  member: OrderExecutor,
  steps: readonly LeaveStep[],
): void {
  for (const step of steps) {
    switch (step) {
      case "ask":
        askToLeave(node, leave, force, member);
        break;
      case "tell-waiting":
        tellWaiting(node, leave, member);
        break;
      case "stop-alone":
        stopAll(node, "it leaves while there is no DC");
        break;
      case "stop-late":
        stopAll(
          node,
          `it leaves, and the cluster has not moved it away in ${PATIENCE_MS / 1_000} s`,
        );
        break;
      case "tell-what-stays":
        tellWhatStays(node, member);
        break;
      case "hand-over":
        node.events.add("cib", { kind: "leave" });
        break;
      case "say-goodbye":
        // Others may know neither that nor what was stopped here, and this disk may not come back.
        node.incidents.leaves(
          node.self,
          node.wall(),
          member.leftActive().map(({ resource }) => resource),
        );
        node.events.add("sharing", { kind: "hurry" });
        node.events.later(() => node.out.push({ kind: "messaging", command: { kind: "leave" } }));
        break;
      case "exit":
        node.events.add("selfFence", { kind: "left" });
        node.events.later(() =>
          node.out.push({ kind: "exit", code: 0, reason: "left the cluster" }),
        );
        break;
    }
  }
}

function stopAll(node: ThisNode, reason: string): void {
  node.events.add("lrm", { kind: "stop-all", reason });
}

/** Nothing is left here that the cluster would move away. */
export function releaseHere(
  node: ThisNode,
  leave: LeaveSequence,
  force: ActiveDefinition,
  member: OrderExecutor,
): void {
  // What an earlier definition started on a node that is a witness now is in nobody's plan.
  const isForgotten = !isPlanned(node, force, node.self) && member.activeResources().length > 0;
  if (isForgotten && leave.active) stopAll(node, "it leaves, and no plan stops what runs here");
  else node.events.add("leave", { kind: "released" });
}

/** What nobody may stop runs on. The others must know, or they would start it beside this one. */
function tellWhatStays(node: ThisNode, member: OrderExecutor): void {
  const active = member.leftActive();
  if (active.length === 0) return;
  const resources = active.map(({ resource }) => resource);
  const message =
    `what is not managed stays active here: ${resources.join(", ")}; ` +
    `the cluster starts it nowhere else until this node is back, or ` +
    `\`paceline fence confirm ${node.self}\` says that it is off`;
  node.out.push(note("warn", "left-active", message, { resources }));
  for (const name of node.members().keys()) {
    if (name !== node.self) node.tell(name, { t: "leaving", active });
  }
}

/** `systemctl stop` says nothing while it waits: the log does. */
function tellWaiting(node: ThisNode, leave: LeaveSequence, member: OrderExecutor): void {
  const coordinator = coordinatorOf(node);
  const resources = member.activeResources();
  const what =
    resources.length === 0
      ? `${coordinator ?? "the cluster"} has not yet allowed this node to leave`
      : `what runs here is moved away first (${resources.join(", ")})`;
  const seconds = Math.ceil(leave.patience(node.now) / 1_000);
  const message =
    `still leaving: ${what} (\`paceline status\` says what that waits for); ` +
    `in ${seconds} s everything is stopped here and this node leaves anyway`;
  node.out.push(note("warn", "leave-waits", message, { resources }));
}

export function askToLeave(
  node: ThisNode,
  leave: LeaveSequence,
  force: ActiveDefinition,
  member: OrderExecutor,
): void {
  const coordinator = coordinatorOf(node);
  // A coordinator of an earlier release never lets such a node go.
  if (!isPlanned(node, force, node.self) && leave.askedFor(node.now) >= UNANSWERED_MS) {
    releaseHere(node, leave, force, member);
    return;
  }
  if (coordinator === undefined) return;
  node.events.add("leave", { kind: "heard" });
  node.tell(coordinator, { t: "leaving" });
  if (coordinator === node.self) leaveDcRole(node, leave, member);
}

/**
 * A coordinator goes last in its own plan, after the fencing of others, which may never succeed. With
 * nothing left here that is its successor's to see to.
 */
function leaveDcRole(node: ThisNode, leave: LeaveSequence, member: OrderExecutor): void {
  const isIdle = member.activeResources().length === 0 && member.load() === 0;
  if (!isIdle || !leave.isOverdue(node.now) || !isDc(node)) return;
  handOver(node);
}

/** Performs what the node's checks ask for; a witness runs nothing and so has no checks. */
export function fromChecks(node: ThisNode, outputs: readonly ChecksOutput[]): void {
  for (const output of outputs) {
    if (output.kind === "attribute") {
      const { name, value } = output;
      node.events.add("lrm", { kind: "set-attribute", name, value });
    } else if (output.kind === "turned") noteCheck(node, output);
    else node.out.push(output);
  }
}

/** That a check passes at first is expected; everything else may explain what the cluster does next. */
function noteCheck(node: ThisNode, { check, target, passes, isFirst, note }: CheckTurned): void {
  node.out.push(note);
  if (passes && isFirst) return;
  const of = target === undefined ? {} : { target };
  const fact = { code: "CHECK_TURNED", node: node.self, check, ...of, passes } as const;
  node.incidents.witnessed(fact, node.wall(), { node: node.self });
}

/** Takes over the checks of the definition in force. */
export function configureChecks(node: ThisNode): void {
  const { definition } = node;
  const role = definition.nodes.find((each) => each.name === node.self)?.role;
  const checks = role === "witness" ? [] : definition.checks;
  node.events.add("checks", { kind: "configure", checks });
}

/**
 * What did not stop may go on running: no goodbye is said then, for a node that left cleanly is never
 * fenced. The guardian tries once more when this process is gone, and the others treat it as lost.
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
