import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";
import { isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { lostAt } from "../grace/silences.ts";
import {
  configureFencing,
  WATCHDOG,
  watchdogTargets,
  watchdogWait,
} from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { FencingState, WatchdogWait } from "./fencing-state.ts";
import { fencedBoot, recordMembers } from "./member-records.ts";

const ACK = "self-fence:";

/** Advances the waits for the watchdogs of other nodes. To be called after every step. */
export function settleWatchdogs(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
): void {
  if (isDc(node)) recordMembers(node, status);
  const targets = watchdogTargets(node);
  if (targets.join(" ") !== fencing.watchdogTargets) configureFencing(node, fencing);
  fencing.waitsSettledAt = node.now;
  waitBesideDevices(node, fencing, targets);
  for (const [runId, waiting] of [...fencing.waits]) {
    const outcome = outcomeOf(node, status, waiting);
    if (outcome !== undefined) end(node, fencing, runId, outcome);
    else if (isPresent(node, waiting)) condemn(node, fencing, runId, waiting.target);
  }
}

/**
 * A lost node starves its watchdog whatever the devices do, so the wait counts from the first device call. When it is
 * over, the remaining devices are skipped. That does not apply to a member, which feeds its watchdog until it is told
 * otherwise, or to an operator's request, which is meant for the devices.
 */
function waitBesideDevices(
  node: ThisNode,
  fencing: FencingState,
  targets: readonly string[],
): void {
  const { fencer, unfedSince, asked, waits } = fencing;
  const lost = [...asked.values()].filter(
    ({ target, operation, byHand }) =>
      isDc(node) &&
      operation !== "on" &&
      !byHand &&
      targets.includes(target) &&
      !node.members().has(target) &&
      fencer.switching().includes(target),
  );
  for (const name of unfedSince.keys()) {
    if (!lost.some(({ target }) => target === name)) unfedSince.delete(name);
  }
  for (const { target } of lost) {
    const since = Math.max(
      unfedSince.get(target) ?? node.now,
      lostAt(node, node.silenceOf(target)),
    );
    unfedSince.set(target, since);
    const isCalled = [...waits.values()].some((each) => each.target === target);
    if (!isCalled && node.now >= since + watchdogWait(node.definition))
      node.events.add("fencer", { kind: "watchdog-expired", target });
  }
}

/** Handles a call of the watchdog pseudo-device; returns false for real devices. */
export function callWatchdog(
  node: ThisNode,
  fencing: FencingState,
  command: DeviceCommand,
): boolean {
  if (command.agent !== WATCHDOG) return false;
  const { runId, target, action } = command;
  const incarnation = node.members().get(target) ?? node.incarnations.get(target);
  const boot = fencedBoot(node, { target, incarnation });
  const since = fencing.unfedSince.get(target);
  fencing.waits.set(runId, { target, incarnation, boot, since, condemned: false, isNew: true });
  if (action !== "off")
    end(node, fencing, runId, failure("a watchdog can only reset its own node"));
  return true;
}

/** A wait begins when the node leaves the view or confirms that it stopped feeding its watchdog. */
function outcomeOf(
  node: ThisNode,
  status: CollectedStatus,
  waiting: WatchdogWait,
): DeviceOutcome | undefined {
  const { target, incarnation, condemned: isCondemned } = waiting;
  const wait = watchdogWait(node.definition);
  const member = node.members().get(target);
  const boot = reportOf(status.get(target)?.attributes, RECORDS.bootId);
  waiting.isNew = false;
  if (member === incarnation) waiting.boot = boot ?? waiting.boot;
  // Waiting proves nothing without quorum: the other side may have it and keep feeding its watchdogs.
  if (!isQuorate(node) && target !== node.self) {
    waiting.since = undefined;
    // The reset of one of two nodes suspends the quorum until the tie-breaker has answered.
    if (node.view?.quorum.reason === "tie-break-unknown") return undefined;
    return failure(`this side has no quorum: the watchdog of ${target} is fed`);
  }
  if (!watchdogTargets(node).includes(target))
    return failure(`${target} has no armed watchdog that resets it in time`);
  if (status.departure(target) === "left" && !isCondemned)
    return failure(`${target} disarmed its watchdog when it left the cluster`);
  if (member !== undefined && incarnation !== undefined && member > incarnation) {
    if (status.get(target) === undefined) return undefined;
    return boot !== undefined && boot === waiting.boot
      ? failure(`${target} was not reset: its daemon restarted, and feeds the watchdog again`)
      : { ok: true, detail: `${target} was reset, and runs again` };
  }
  if (member !== undefined && !isCondemned) {
    if (waiting.since === undefined) return undefined;
    return failure(`${target} came back before its watchdog expired`);
  }
  waiting.since ??= node.now;
  // A silent node feeds its watchdog until its grace ends, whoever asked for the fencing and when.
  if (!isCondemned) waiting.since = Math.max(waiting.since, lostAt(node, node.silenceOf(target)));
  if (node.now < waiting.since + wait) return undefined;
  if (member !== undefined)
    return failure(
      `${target} still answers after ${wait / 1_000} s: its watchdog has not reset it`,
    );
  const detail = `${wait / 1_000} s have passed without quorum for ${target}: its watchdog has reset it`;
  return { ok: true, detail };
}

function isPresent(node: NodeFacts, { target, incarnation }: WatchdogWait): boolean {
  return incarnation !== undefined && node.members().get(target) === incarnation;
}

function failure(detail: string): DeviceOutcome {
  return { ok: false, permanent: true, detail };
}

/** Orders a member to self-fence, once. */
function condemn(node: ThisNode, fencing: FencingState, runId: number, target: string): void {
  const by = node.by;
  const key = `${ACK}${runId}`;
  if (by === undefined || fencing.told.has(key)) return;
  fencing.told.add(key);
  if (target === node.self)
    node.events.add("selfFence", {
      kind: "condemned",
      reason: "it is the DC, and is to be fenced",
    });
  else node.send(target, { t: "self-fence", by, key, reason: `${node.self} fences it` });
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
  if (fencing.waits.size + fencing.unfedSince.size === 0) return own;
  const waits = [...fencing.waits.values()];
  if (waits.some(({ isNew }) => isNew)) return node.now;
  const begins = [...fencing.unfedSince.values(), ...waits.flatMap(({ since }) => since ?? [])];
  const ends = begins.map((since) => since + watchdogWait(node.definition));
  return earliest([own, ...ends.filter((at) => at > fencing.waitsSettledAt)]);
}
