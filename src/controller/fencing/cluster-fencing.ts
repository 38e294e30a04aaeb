import type { Millis } from "../../core/units.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { configureFencing, watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { tickForSuccessor } from "./dc-handover.ts";
import { readmitSurvivors, settleDepartures } from "./departures.ts";
import { challengeFenced } from "./device-questions.ts";
import {
  closePending,
  closeRecord,
  doneUncommitted,
  type Fenced,
  failureKey,
  pendingFencing,
  pendingRecord,
  recordOf,
  recordStep,
  withdrawPending,
} from "./fencing-log.ts";
import { recentFencings } from "./fencing-records.ts";
import type {
  FencingAnswer,
  FencingRequest,
  FencingState,
  PendingFencing,
  Uncommitted,
} from "./fencing-state.ts";
import { callOnTarget, recordUnfenced } from "./node-unfencing.ts";
import { callWatchdog } from "./watchdog-fencing.ts";

/** The delay before a failed proposal is repeated. */
const PROPOSE_AGAIN_MS: Millis = 500;

/** Called when this node becomes the DC. */
export function beginFencingAsCoordinator(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
): void {
  configureFencing(node, fencing);
  node.events.add("fencer", {
    kind: "history",
    fencings: recentFencings(node.cib.fencing, node.wall()),
  });
  settleDepartures(node, status, fencing);
  closePending(node, fencing);
  commitResults(node, fencing);
}

export function tickFencing(node: ThisNode, status: CollectedStatus, fencing: FencingState): void {
  if (fencing.retryAt !== undefined && fencing.retryAt <= node.now) {
    commitResults(node, fencing);
    settleDepartures(node, status, fencing);
    beginAgain(node, fencing);
  }
  tickForSuccessor(node, fencing);
  readmitSurvivors(node, fencing);
  if ((fencing.fencer.nextDeadline() ?? Number.POSITIVE_INFINITY) <= node.now) {
    node.events.add("fencer", { kind: "tick" });
  }
}

// --- Starting a fencing.

/** Commits the intent, then fences. An acting DC has no quorum and skips the commit. */
export function startFencing(node: ThisNode, fencing: FencingState, request: FencingRequest): void {
  const asked = pendingFencing(node, fencing, request);
  fencing.asked.set(request.key, asked);
  if (isDc(node)) commitFencing(node, fencing, asked);
  else orderFencing(node, asked);
}

function commitFencing(node: ThisNode, fencing: FencingState, asked: PendingFencing): void {
  const { key, target, byHand = false } = asked;
  const wasAway = !node.members().has(target);
  const dropped = (why: string): void => {
    fencing.asked.delete(key);
    const detail = `${target} is not fenced: ${why}`;
    asked.answer({ ok: false, confirmed: false, durationMs: 0, detail, isInterrupted: byHand });
  };
  node.events.propose({ kind: "record-fencing", record: pendingRecord(asked) }, (result) => {
    if (fencing.asked.get(key) !== asked) return;
    if (wasAway && !byHand && node.members().has(target)) {
      dropped("it is back");
      if (result.ok) withdrawPending(node, fencing, asked);
    } else if (result.ok) {
      if (byHand || !isDoneMeanwhile(node, fencing, asked)) orderFencing(node, asked);
    } else if (byHand) dropped(result.message);
    else {
      // If this node is about to lose the DC role, the request is dropped then.
      fencing.notBegun.push(asked);
      fencing.retryAt = node.now + PROPOSE_AGAIN_MS;
    }
  });
}

/** Attaches the request to a fencing, such as an operator's, that succeeded during the commit. */
function isDoneMeanwhile(node: NodeFacts, fencing: FencingState, asked: PendingFencing): boolean {
  const done = doneUncommitted(node, fencing, asked);
  if (done === undefined) return false;
  fencing.asked.delete(asked.key);
  done.alsoAsked.push(asked.answer);
  return true;
}

function beginAgain(node: ThisNode, fencing: FencingState): void {
  for (const asked of fencing.notBegun.splice(0)) {
    if (fencing.asked.get(asked.key) === asked) commitFencing(node, fencing, asked);
  }
}

function orderFencing(node: ThisNode, asked: PendingFencing): void {
  const {
    key,
    target,
    operation,
    reason,
    timeoutMs,
    delayMs = 0,
    byHand = false,
    unfence = false,
  } = asked;
  asked.isOrdered = true;
  node.events.add("fencer", {
    kind: "fence",
    key,
    target,
    operation,
    reason,
    // The timeout must cover the wait for the node's watchdog as well as the devices.
    timeoutMs: timeoutMs + 2 * watchdogWait(node.definition),
    delayMs,
    byHand,
    unfence,
  });
}

// --- Results.

/** Performs the fencer's outputs. */
export function fromFencer(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  outputs: readonly FencerOutput[],
): void {
  for (const output of outputs) {
    if (output.kind === "fenced") fenced(node, status, fencing, output);
    else if (output.kind === "challenge") challengeFenced(node, fencing, output);
    else if (output.kind === "powered") fencing.reboots.powered(node, output);
    else if (output.kind === "probed") {
      fencing.offTimes.probed(node, output);
      const probes = fencing.probes.has(output.key) ? fencing.probes : fencing.routineProbes;
      const answer = probes.get(output.key);
      probes.delete(output.key);
      answer?.(output);
    } else if (!isElsewhere(node, fencing, output)) {
      if (output.kind === "run-device") fencing.calls.run(node, output.command, output.via);
      else if (output.kind === "kill-device") fencing.calls.kill(node, output.runId);
      else node.out.push(output);
    }
  }
}

/** Handles calls that need no local process: waits for watchdogs, and calls that the target must make itself. */
function isElsewhere(
  node: ThisNode,
  fencing: FencingState,
  output: Exclude<FencerOutput, { kind: "fenced" }>,
): boolean {
  if (output.kind === "run-device") {
    return (
      callWatchdog(node, fencing, output.command) || callOnTarget(node, fencing, output.command)
    );
  }
  if (output.kind !== "kill-device") return false;
  const { waits, onTarget } = fencing;
  return waits.delete(output.runId) || onTarget.delete(output.runId);
}

function fenced(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  result: Fenced,
): void {
  const requests = result.keys.flatMap((key) => {
    const request = fencing.asked.get(key);
    fencing.asked.delete(key);
    return request ?? [];
  });
  fencing.calls.fencingEnded(result.target);
  const [first] = requests;
  if (first === undefined) return;
  fencing.offTimes.fenced(node, result);
  // If an operator also requested the fencing, it is attributed to them, which resets the fence-loop breaker.
  const { requestedBy, reason } = requests.find((request) => request.byHand) ?? first;
  const asked = { ...first, requestedBy, reason };
  const answer = (ok: boolean, detail: string): void => {
    const { device, durationMs, confirmedBy } = result;
    const confirmed = confirmedBy !== undefined;
    const more = device === undefined ? {} : { device };
    // A node that is already back permits no recovery, but an operator's reboot has succeeded.
    const isRebooted = result.ok && result.operation === "reboot" && isBack(node, asked);
    for (const request of requests) {
      request.answer({
        ok: ok || (isRebooted && request.byHand === true),
        confirmed,
        detail,
        durationMs,
        ...more,
      });
    }
  };
  if (result.withdrawn === true) {
    closeRecord(node, result, asked, "withdrawn");
    answer(false, result.detail);
  } else if (!result.ok) {
    failed(node, fencing, result, asked);
    answer(false, result.detail);
  } else if (result.operation !== "on" && isBack(node, asked)) {
    closeRecord(node, result, asked, "succeeded");
    answer(false, `${result.target} has restarted since: the incarnation that was fenced is gone`);
  } else if (result.operation === "on" && !asked.unfence && !isDc(node)) {
    // Nothing depends on its record, and quorum may depend on this node.
    fencing.failures.delete(failureKey(asked));
    answer(true, result.detail);
  } else {
    for (const request of requests)
      request.beforeCommit?.({ ...result, confirmed: result.confirmedBy !== undefined });
    succeeded(node, status, fencing, { result, request: asked, answer });
  }
}

/** Whether the target was heard in a later incarnation since the order, and is therefore running. */
function isBack(node: NodeFacts, request: PendingFencing): boolean {
  return node.incarnations.get(request.target) !== request.incarnation;
}

function failed(
  node: ThisNode,
  fencing: FencingState,
  result: Fenced,
  request: PendingFencing,
): void {
  const { failures } = fencing;
  const { target } = result;
  const code = request.unfence === true ? "UNFENCING_FAILED" : "FENCING_FAILED";
  recordStep(node, { code, node: target, detail: result.detail });
  fencing.checks.repeat(node, target);
  const key = failureKey(request);
  const before = failures.get(key);
  const { id, startedAt: since } = request;
  const count = (before?.count ?? 0) + 1;
  failures.set(key, { count, id, since, detail: result.detail });
  const detail = count === 1 ? result.detail : `attempt ${count}: ${result.detail}`;
  closeRecord(node, { ...result, detail }, request, "failed");
}

interface Success {
  readonly result: Fenced;
  readonly request: PendingFencing;
  readonly answer: (ok: boolean, detail: string) => void;
}

function succeeded(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  { result, request, answer }: Success,
): void {
  const { target, confirmedBy, operation } = result;
  const outcome = confirmedBy === undefined ? "succeeded" : "confirmed-by-operator";
  fencing.failures.delete(failureKey(request));
  const record = recordOf(node, result, request, outcome);
  const alsoAsked: Uncommitted["alsoAsked"] = [];
  const confirmed = confirmedBy !== undefined;
  const { detail, durationMs } = result;
  recordStep(node, {
    code: "FENCED",
    node: target,
    operation,
    isConfirmedByHand: confirmed,
    detail,
  });
  // Switching a node on proves nothing about its state.
  if (operation !== "on") dismiss(node, target, confirmedBy === undefined ? "fenced" : "operator");
  fencing.uncommitted.push({
    record,
    proposed: false,
    isBack: false,
    alsoAsked,
    dropped: () => {
      const why = `${target} is back`;
      settleDepartures(node, status, fencing);
      answer(false, why);
      for (const also of alsoAsked) also({ ok: false, confirmed: false, detail: why, durationMs });
      node.events.add("fencer", { kind: "committed", target });
      node.events.add("coordinator", { kind: "replan", reason: why });
    },
    done: () => {
      settleDepartures(node, status, fencing);
      if (request.unfence === true)
        recordUnfenced(node, status, fencing, target, () => answer(true, detail));
      else answer(true, detail);
      for (const also of alsoAsked) also({ ok: true, confirmed, detail, durationMs });
      node.events.add("fencer", { kind: "committed", target });
      node.events.add("coordinator", { kind: "replan", reason: `${target} was fenced` });
    },
  });
  commitResults(node, fencing);
}

/** Elections and quorum count that node as absent from now on, until it is seen again. */
function dismiss(node: ThisNode, target: string, why: "fenced" | "operator"): void {
  node.events.add("cib", { kind: "peer-dismissed", node: target, why });
  node.events.add("membership", { kind: "dismissed", node: target, why });
}

/** Proposes the uncommitted results, if this node is the DC. */
function commitResults(node: ThisNode, fencing: FencingState): void {
  fencing.retryAt = undefined;
  if (!isDc(node)) return;
  for (const entry of [...fencing.uncommitted]) {
    if (entry.proposed) continue;
    entry.proposed = true;
    node.events.propose({ kind: "record-fencing", record: entry.record }, (result) => {
      entry.proposed = false;
      if (!result.ok && !entry.isBack) {
        fencing.retryAt = node.now + PROPOSE_AGAIN_MS;
        return;
      }
      // The entry stays until the target has left the view; otherwise the target would appear to have returned.
      node.events.later(() => {
        const at = fencing.uncommitted.indexOf(entry);
        if (at >= 0) fencing.uncommitted.splice(at, 1);
        if (entry.isBack) entry.dropped();
        else entry.done();
      });
    });
  }
}

/** An operator confirms that a node is off: that ends any fencing of it that is under way. */
export function confirmOff(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  request: FencingRequest,
): void {
  const { target, key, requestedBy } = request;
  const open = [...fencing.asked.values()].find((asked) => asked.target === target);
  if (open !== undefined && fencing.fencer.busy().includes(target)) {
    const answer = (said: FencingAnswer): void => {
      open.answer(said);
      request.answer(said);
    };
    fencing.asked.set(open.key, { ...open, answer });
    node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
    return;
  }
  // The operator may be working on the machine: an earlier reboot must not switch it on.
  node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
  fencing.asked.set(key, pendingFencing(node, fencing, request));
  fenced(node, status, fencing, {
    kind: "fenced",
    keys: [key],
    target,
    operation: "off",
    ok: true,
    confirmedBy: requestedBy,
    detail: `${requestedBy} confirmed that it is off`,
    durationMs: 0,
  });
}
