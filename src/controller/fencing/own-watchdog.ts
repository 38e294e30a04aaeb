import { isRecorded, recordOf } from "../../cib/record-access.ts";
import type { RecordRow } from "../../cib/record-row.ts";
import { RECORDS } from "../../cib/records.ts";
import { watchdogWords } from "../../model/cluster/watchdog-finding.ts";
import { watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type { ControlReply } from "../../model/reports/control.ts";
import type { FencingReport, StatusReport } from "../../model/reports/status-report.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { watchdogTargets, watchdogWait } from "../settings/fencer-settings.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { FencingState } from "./fencing-state.ts";

/** Tells the watchdog's machine the facts, and publishes its promise. To be called after every step. */
export function settleOwnWatchdog(
  node: ThisNode,
  executor: OrderExecutor,
  fencing: FencingState,
  {
    havePeersLeft,
    isStuckOutside,
    isAwaited,
  }: Record<"havePeersLeft" | "isStuckOutside" | "isAwaited", boolean>,
): void {
  const { definition } = node;
  const { selfFence, afterDisarming } = fencing;
  if (definition.choices.fencingEnabled) publish(node, RECORDS.bootId, fencing.boot);
  const wait = watchdogWait(definition);
  if (wait === 0 && selfFence.state === "off" && selfFence.device === undefined) return;
  const isActive = executor.activeResources().length > 0;
  const isArmed = isRecordedAsArmed(node);
  node.events.add("selfFence", {
    kind: "facts",
    fireMs: watchdogTimes(wait, definition.messaging.advertIntervalMs)?.fireMs,
    quorate: isQuorate(node),
    idle: !isActive && executor.load() === 0,
    runsNothing: !isActive,
    asked: isAwaited || fencing.stale.isCountedOff,
    isInGrace: node.isInGrace,
    // A DC that has heard this node's report relies on the reset.
    servesDc: executor.servesDc || isStuckOutside,
    leavesActive: afterDisarming !== undefined,
    isRecorded: isArmed,
    havePeersLeft,
  });
  if (!isArmed || !isActive) afterDisarming?.shift()?.();
  // The node can neither keep its promise nor withdraw it, so its peers will take over.
  const isStranded = selfFence.state === "starving" && !selfFence.isCondemned && isArmed;
  const mustStop = isStranded && selfFence.promisedMs === 0;
  if (mustStop && !fencing.stopsForWatchdog) {
    const reason =
      "the other nodes rely on its watchdog, and it has no quorum to record a disarming";
    node.events.add("lrm", { kind: "stop-all", reason });
  }
  fencing.stopsForWatchdog = mustStop;
}

/** Publishes the state of the watchdog, which the DC commits. */
export function publishWatchdog(node: ThisNode, fencing: FencingState): void {
  const { promisedMs, device } = fencing.selfFence;
  if (device === undefined) return;
  const { finding } = device;
  publish(node, RECORDS.watchdogBusy, finding.code === "BUSY" ? finding.path : undefined);
  publish(node, RECORDS.ownWatchdog, promisedMs);
}

function publish<Value>(
  node: ThisNode,
  record: RecordRow<Value, "transient">,
  value: Value | undefined,
): void {
  if (node.records.publish(record, value)) node.out.push({ kind: "changed" });
}

function isRecordedAsArmed(node: NodeFacts): boolean {
  return (
    watchdogWait(node.definition) > 0 && (recordOf(node.cib, RECORDS.watchdog, node.self) ?? 0) > 0
  );
}

/** Calls `leave` once no other node relies on the watchdog for resources that stay active here. */
export function leaveWhenDisarmed(
  node: NodeFacts,
  executor: OrderExecutor,
  fencing: FencingState,
  leave: () => void,
): void {
  if (watchdogWait(node.definition) === 0 || executor.activeResources().length === 0) leave();
  else fencing.afterDisarming = [leave];
}

/**
 * Whether resources may start here: the CIB must have the result of the arming. A side without quorum can commit
 * nothing, and starts resources unless the CIB promises more than the watchdog does.
 */
export function mayStart(node: NodeFacts, executor: OrderExecutor, fencing: FencingState): boolean {
  const { definition } = node;
  const wait = watchdogWait(definition);
  const { advertIntervalMs } = definition.messaging;
  if (wait === 0 || watchdogTimes(wait, advertIntervalMs) === undefined) return true;
  const { promisedMs, state } = fencing.selfFence;
  if (promisedMs === undefined || state === "off") return false;
  if (executor.servesDc) return isRecorded(node.cib, RECORDS.watchdog, node.self, promisedMs);
  return promisedMs > 0 || !isRecordedAsArmed(node);
}

/** Handles the DC's order to self-fence: stops feeding the watchdog and confirms that. */
export function handleSelfFenceOrder(
  node: ThisNode,
  executor: OrderExecutor,
  fencing: FencingState,
  from: string,
  message: Extract<NodeMessage, { t: "self-fence" }>,
): void {
  if (from !== coordinatorOf(node) || message.by.acting || message.by.term < executor.term) return;
  const ok = (fencing.selfFence.promisedMs ?? 0) > 0;
  if (ok) node.events.add("selfFence", { kind: "condemned", reason: message.reason });
  node.send(from, { t: "done", by: message.by, key: message.key, ok });
}

/** The watchdog section of `status`; empty if watchdogs are not used. */
export function watchdogReport(
  node: NodeFacts,
  fencing: FencingState,
): Pick<FencingReport, "watchdog"> {
  const waitMs = watchdogWait(node.definition);
  if (waitMs === 0) return {};
  const { state, device } = fencing.selfFence;
  const here =
    device === undefined
      ? "not armed: this node has not had quorum yet"
      : watchdogWords(device.finding);
  const limit = device?.how === "hardware" && { restartMs: device.fireMs };
  return { watchdog: { waitMs, here, state, counted: watchdogTargets(node), ...limit } };
}

/** Replaces the DC's watchdog in a status reply with that of this node. */
export function withOwnWatchdog(
  node: NodeFacts,
  fencing: FencingState,
  reply: ControlReply,
): ControlReply {
  if (!reply.ok) return reply;
  const report = reply.result as StatusReport;
  const own = { ...report.fencing, ...watchdogReport(node, fencing) };
  return { ok: true, result: { ...report, fencing: own } };
}
