import type { Instant } from "../../core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";
import type { WatchdogState } from "../../model/cluster/watchdog.ts";
import { watchdogWords } from "../../model/cluster/watchdog-finding.ts";
import { watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type { FencingReport } from "../../model/reports/status-report.ts";
import { coordinatorOf, isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { lostAt } from "../grace/silences.ts";
import {
  configureFencing,
  recordedWatchdog,
  WATCHDOG,
  WATCHDOG_ATTRIBUTE,
  watchdogTargets,
  watchdogWait,
} from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { FencingState, WatchdogWait } from "./fencing-state.ts";

const ACK = "self-fence:";

// --- This node's own watchdog.

/** To be called after every step: quorum, resources or definition may have changed. */
export function settleWatchdog(
  node: ThisNode,
  status: CollectedStatus,
  executor: OrderExecutor,
  fencing: FencingState,
): void {
  const { definition } = node;
  const wait = watchdogWait(definition);
  if (wait === 0 && fencing.selfFence.state === "off") return;
  const { advertIntervalMs } = definition.messaging;
  const quorate = isQuorate(node);
  const idle = executor.activeResources().length === 0 && executor.load() === 0;
  const fireMs = watchdogTimes(wait, advertIntervalMs)?.fireMs;
  const asked = fencing.heldStarts.length > 0;
  node.events.add("selfFence", {
    kind: "facts",
    fireMs,
    quorate,
    idle,
    asked,
    isInGrace: node.isInGrace,
  });
  if (isDc(node)) recordWatchdogs(node, status, fencing);
  reconfigure(node, fencing);
  for (const [runId, waiting] of [...fencing.waits]) settleWait(node, fencing, runId, waiting);
}

/**
 * Whether resources may start here. The other nodes rely on the watchdog that an earlier incarnation reported, so
 * nothing starts until it is armed or they know that it is unavailable.
 */
export function mayStart(node: NodeFacts, fencing: FencingState): boolean {
  const { definition } = node;
  const wait = watchdogWait(definition);
  const { advertIntervalMs } = definition.messaging;
  if (wait === 0 || watchdogTimes(wait, advertIntervalMs) === undefined) return true;
  const { watchdog, selfFence } = fencing;
  if (watchdog === undefined) return false;
  return watchdog.proves ? selfFence.state !== "off" : !watchdogTargets(node).includes(node.self);
}

/** Stores the result of arming the watchdog, and publishes it as an attribute. */
export function watchdogState(node: ThisNode, fencing: FencingState, state: WatchdogState): void {
  fencing.watchdog = state;
  const value = String(state.proves ? state.fireMs : 0);
  node.events.add("lrm", { kind: "set-attribute", name: WATCHDOG_ATTRIBUTE, value });
  const level = state.how === "none" && fencing.selfFence.state !== "off" ? "error" : "info";
  const message = `watchdog: ${watchdogWords(state.finding)}`;
  node.out.push({ kind: "note", level, event: "watchdog", message }, { kind: "changed" });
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
  node.events.add("selfFence", { kind: "condemned", reason: message.reason });
  node.events.later(() => {
    const ok = fencing.selfFence.state === "starving";
    node.send(from, { t: "done", by: message.by, key: message.key, ok });
  });
}

/** The watchdog section of `status`; empty if watchdogs are not used. */
export function watchdogReport(
  node: NodeFacts,
  fencing: FencingState,
): Pick<FencingReport, "watchdog"> {
  const waitMs = watchdogWait(node.definition);
  if (waitMs === 0) return {};
  const { selfFence, watchdog } = fencing;
  const here =
    watchdog === undefined
      ? "not armed: this node has not had quorum yet"
      : watchdogWords(watchdog.finding);
  return {
    watchdog: { waitMs, here, state: selfFence.state, counted: watchdogTargets(node) },
  };
}

// --- The watchdogs of others.

/** Records each member's watchdog in the CIB, for later DCs that have never seen the node. */
function recordWatchdogs(node: ThisNode, status: CollectedStatus, fencing: FencingState): void {
  for (const name of node.members().keys()) {
    const said = status.get(name)?.attributes[WATCHDOG_ATTRIBUTE];
    if (said === undefined || said === recordedWatchdog(node, name)) continue;
    const id = `${WATCHDOG_ATTRIBUTE} ${name}`;
    if (fencing.ending.has(id)) continue;
    fencing.ending.add(id);
    const command = {
      kind: "set-attribute",
      node: name,
      name: WATCHDOG_ATTRIBUTE,
      value: said,
    } as const;
    node.events.propose(command, () => fencing.ending.delete(id));
  }
}

function reconfigure(node: ThisNode, fencing: FencingState): void {
  if (watchdogTargets(node).join(" ") !== fencing.watchdogTargets) configureFencing(node, fencing);
}

/** Handles a call of the watchdog pseudo-device; returns false for real devices. */
export function callWatchdog(
  node: ThisNode,
  fencing: FencingState,
  command: DeviceCommand,
): boolean {
  if (command.agent !== WATCHDOG) return false;
  const { runId, target, action } = command;
  const incarnation = node.members().get(target);
  const waiting: WatchdogWait = { target, incarnation, since: undefined, condemned: false };
  fencing.waits.set(runId, waiting);
  if (action !== "off") {
    const detail = `a watchdog can only reset its own node`;
    end(node, fencing, runId, { ok: false, permanent: true, detail });
  } else if (target === node.self) {
    node.events.add("selfFence", {
      kind: "condemned",
      reason: "it is the DC, and is to be fenced",
    });
  } else settleWait(node, fencing, runId, waiting);
  return true;
}

/** A wait begins when the node leaves the view or confirms that it stopped feeding its watchdog. */
function settleWait(
  node: ThisNode,
  fencing: FencingState,
  runId: number,
  waiting: WatchdogWait,
): void {
  const { target, incarnation, condemned: isCondemned } = waiting;
  const wait = watchdogWait(node.definition);
  const member = node.members().get(target);
  if (target === node.self) return;
  // Waiting proves nothing without quorum: the other side may have it and keep feeding its watchdogs.
  if (!isQuorate(node)) {
    const detail = `this side has no quorum: the watchdog of ${target} is fed`;
    end(node, fencing, runId, { ok: false, permanent: true, detail });
  } else if (member !== undefined && incarnation !== undefined && member > incarnation) {
    end(node, fencing, runId, { ok: true, detail: `${target} was reset, and runs again` });
  } else if (member === undefined || isCondemned) {
    waiting.since ??= node.now;
    // A silent node feeds its watchdog until its grace ends, whoever asked for the fencing and when.
    if (!isCondemned) waiting.since = Math.max(waiting.since, lostAt(node, node.silenceOf(target)));
    if (node.now < waiting.since + wait) return;
    const detail = `${wait / 1_000} s have passed without quorum for ${target}: its watchdog has reset it`;
    end(node, fencing, runId, { ok: true, detail });
  } else if (waiting.since !== undefined) {
    end(node, fencing, runId, {
      ok: false,
      permanent: true,
      detail: `${target} came back before its watchdog expired`,
    });
  } else condemn(node, fencing, runId, target);
}

/** Orders a member to self-fence, once. */
function condemn(node: ThisNode, fencing: FencingState, runId: number, target: string): void {
  const by = node.by;
  const key = `${ACK}${runId}`;
  if (by === undefined || fencing.told.has(key)) return;
  fencing.told.add(key);
  node.send(target, { t: "self-fence", by, key, reason: `${node.self} fences it` });
}

/** Handles a self-fence reply; returns false for other messages. */
export function handleSelfFenceReply(
  node: ThisNode,
  fencing: FencingState,
  key: string,
  ok: boolean,
): boolean {
  if (!key.startsWith(ACK)) return false;
  const runId = Number(key.slice(ACK.length));
  const waiting = fencing.waits.get(runId);
  if (waiting === undefined) return true;
  if (ok) waiting.condemned = true;
  else
    end(node, fencing, runId, {
      ok: false,
      detail: `${waiting.target} has no armed watchdog`,
    });
  return true;
}

function end(node: ThisNode, fencing: FencingState, runId: number, outcome: DeviceOutcome): void {
  if (!fencing.waits.delete(runId)) return;
  fencing.told.delete(`${ACK}${runId}`);
  node.events.add("fencer", { kind: "device-done", runId, outcome });
}

/** When the next wait is over. */
export function nextWatchdogDeadline(node: NodeFacts, fencing: FencingState): Instant | undefined {
  const own = fencing.selfFence.nextDeadline();
  if (fencing.waits.size === 0) return own;
  const wait = watchdogWait(node.definition);
  let next = own ?? Number.POSITIVE_INFINITY;
  for (const { since } of fencing.waits.values()) {
    if (since !== undefined) next = Math.min(next, since + wait);
  }
  return Number.isFinite(next) ? next : undefined;
}
