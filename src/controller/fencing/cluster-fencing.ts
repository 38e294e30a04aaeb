import type { Millis } from "../../core/units.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import type { TimelineFact } from "../../model/reports/timeline-fact.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { configureFencing, watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { dcRoleMoved, tickForSuccessor } from "./dc-handover.ts";
import { hearSpared, settleDepartures } from "./departures.ts";
import { challengeFenced } from "./device-questions.ts";
import {
  askedFor,
  closePending,
  closeRecord,
  doneUncommitted,
  type Fenced,
  failureKey,
  pendingRecord,
  recordOf,
  withdrawPending,
} from "./fencing-log.ts";
import { recentFencings } from "./fencing-records.ts";
import type {
  AskedFencing,
  FencingAnswer,
  FencingState,
  FencingWish,
  Uncommitted,
} from "./fencing-state.ts";
import { callOnTarget, recordUnfenced } from "./node-unfencing.ts";
import { callWatchdog } from "./watchdog-fencing.ts";

/** A result that could not be committed for the moment is proposed again. */
const PROPOSE_AGAIN_MS: Millis = 500;

// --- Becoming DC, and ceasing to be it.

/** This node has become the coordinator. */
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

/**
 * This node is no longer the coordinator: what is under way is given up, results that stand are kept. A node that is
 * being fenced and takes the quorum with it (one of two) must be fenced for that next: what was
 * ordered continues, under the same record.
 */
export function endFencingAsCoordinator(node: ThisNode, fencing: FencingState): void {
  dcRoleMoved(node, fencing);
  const keep = node.view?.quorum.needsDismissal ?? [];
  node.events.add("fencer", { kind: "reset", keep });
  node.events.later(() => dropWishes(node, fencing, keep));
}

/** What the fencer has not kept is given up. */
function dropWishes(node: NodeFacts, fencing: FencingState, keep: readonly string[]): void {
  const busy = fencing.fencer.busy();
  const answer = { ok: false, confirmed: false, durationMs: 0 };
  const asked = [...fencing.asked.values()];
  const probes = [...fencing.probes, ...fencing.routineProbes];
  fencing.asked.clear();
  for (const wish of asked) {
    if (!keep.includes(wish.target) || !busy.includes(wish.target)) continue;
    fencing.asked.set(wish.key, { ...wish, answer: () => undefined });
  }
  fencing.ending.clear();
  fencing.notBegun.length = 0;
  fencing.probes.clear();
  fencing.routineProbes.clear();
  const detail = `${node.self} is no longer the DC: try again`;
  for (const [key, told] of probes) {
    const answers = [{ device: node.self, ok: false, detail }];
    told({ kind: "probed", key, target: "", answers });
  }
  fencing.failures.clear();
  for (const wish of asked) {
    if (wish.byHand === true) {
      wish.answer({ ...answer, detail });
    }
  }
}

export function tickFencing(node: ThisNode, status: CollectedStatus, fencing: FencingState): void {
  if (fencing.retryAt !== undefined && fencing.retryAt <= node.now) {
    commitResults(node, fencing);
    settleDepartures(node, status, fencing);
    beginAgain(node, fencing);
  }
  tickForSuccessor(node, fencing);
  hearSpared(node, fencing);
  if ((fencing.fencer.nextDeadline() ?? Number.POSITIVE_INFINITY) <= node.now) {
    node.events.add("fencer", { kind: "tick" });
  }
}

// --- A fencing begins.

/** Commits that it is to be done, then does it; a coordinator without quorum can only do it. */
export function startFencing(node: ThisNode, fencing: FencingState, wish: FencingWish): void {
  const asked = askedFor(node, fencing, wish);
  fencing.asked.set(wish.key, asked);
  if (isDc(node)) commitFencing(node, fencing, asked);
  else orderFencing(node, asked);
}

function commitFencing(node: ThisNode, fencing: FencingState, asked: AskedFencing): void {
  const { key, target, byHand = false } = asked;
  const wasAway = !node.members().has(target);
  const dropped = (why: string): void => {
    fencing.asked.delete(key);
    const detail = `${target} is not fenced: ${why}`;
    asked.answer({ ok: false, confirmed: false, durationMs: 0, detail });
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
      // Perhaps this node is about to stop being DC, and then the wish is dropped with it.
      fencing.notBegun.push(asked);
      fencing.retryAt = node.now + PROPOSE_AGAIN_MS;
    }
  });
}

/** What a person ordered, say, was done while this was being committed: there is nothing more to order. */
function isDoneMeanwhile(node: NodeFacts, fencing: FencingState, asked: AskedFencing): boolean {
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

function orderFencing(node: ThisNode, asked: AskedFencing): void {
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
  node.events.add("fencer", {
    kind: "fence",
    key,
    target,
    operation,
    reason,
    // Beside what the devices need, there must be time to wait for the node's own watchdog.
    timeoutMs: timeoutMs + 2 * watchdogWait(node.definition),
    delayMs,
    byHand,
    unfence,
  });
}

// --- What comes of it.

/** Does what the fencer asks for. */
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
      const probes = fencing.probes.has(output.key) ? fencing.probes : fencing.routineProbes;
      const answer = probes.get(output.key);
      probes.delete(output.key);
      answer?.(output);
    } else if (!isElsewhere(node, fencing, output)) node.out.push(output);
  }
}

/** Calls that no process here carries out: waits for watchdogs, and what only a node itself can do. */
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
  const wishes = result.keys.flatMap((key) => {
    const wish = fencing.asked.get(key);
    fencing.asked.delete(key);
    return wish ?? [];
  });
  const [first] = wishes;
  if (first === undefined) return;
  // What a person asks for as well is theirs: the fence-loop breaker begins anew with it.
  const { requestedBy, reason } = wishes.find((wish) => wish.byHand) ?? first;
  const asked = { ...first, requestedBy, reason };
  const answer = (ok: boolean, detail: string): void => {
    const { device, durationMs, confirmedBy } = result;
    const confirmed = confirmedBy !== undefined;
    const more = device === undefined ? {} : { device };
    for (const wish of wishes) wish.answer({ ok, confirmed, detail, durationMs, ...more });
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
    succeeded(node, status, fencing, { result, wish: asked, answer });
  }
}

/** Since the order the node was heard of in a later incarnation, so it does run. */
function isBack(node: NodeFacts, wish: AskedFencing): boolean {
  return node.incarnations.get(wish.target) !== wish.incarnation;
}

function failed(node: ThisNode, fencing: FencingState, result: Fenced, wish: AskedFencing): void {
  const { failures } = fencing;
  const { target } = result;
  const code = wish.unfence === true ? "UNFENCING_FAILED" : "FENCING_FAILED";
  tell(node, { code, node: target, detail: result.detail });
  fencing.checks.repeat(node, target);
  const key = failureKey(wish);
  const before = failures.get(key);
  const { id, startedAt: since } = wish;
  const count = (before?.count ?? 0) + 1;
  failures.set(key, { count, id, since, detail: result.detail });
  const detail = count === 1 ? result.detail : `attempt ${count}: ${result.detail}`;
  closeRecord(node, { ...result, detail }, wish, "failed");
}

interface Success {
  readonly result: Fenced;
  readonly wish: AskedFencing;
  readonly answer: (ok: boolean, detail: string) => void;
}

function succeeded(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  { result, wish, answer }: Success,
): void {
  const { target, confirmedBy, operation } = result;
  const outcome = confirmedBy === undefined ? "succeeded" : "confirmed-by-operator";
  fencing.failures.delete(failureKey(wish));
  const record = recordOf(node, result, wish, outcome);
  const alsoAsked: Uncommitted["alsoAsked"] = [];
  const confirmed = confirmedBy !== undefined;
  const { detail, durationMs } = result;
  tell(node, { code: "FENCED", node: target, operation, isConfirmedByHand: confirmed, detail });
  // With the power back on, nothing more is known of the node.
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
      if (wish.unfence === true)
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

/** Proposes what has not been committed, while this node can. */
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
      // Until the view is without that node, its record must not look like one of a node that is back.
      node.events.later(() => {
        const at = fencing.uncommitted.indexOf(entry);
        if (at >= 0) fencing.uncommitted.splice(at, 1);
        if (entry.isBack) entry.dropped();
        else entry.done();
      });
    });
  }
}

function tell(node: ThisNode, fact: Extract<TimelineFact, { node: string }>): void {
  const where = { node: fact.node };
  const entry = node.incidents.timeline.step(node.wall(), "fencing", fact, where);
  node.out.push({ kind: "timeline", entry });
}

/** An operator confirms that a node is off: that ends any fencing of it that is under way. */
export function confirmOff(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  wish: FencingWish,
): void {
  const { target, key, requestedBy } = wish;
  const open = [...fencing.asked.values()].find((asked) => asked.target === target);
  if (open !== undefined && fencing.fencer.busy().includes(target)) {
    const answer = (said: FencingAnswer): void => {
      open.answer(said);
      wish.answer(said);
    };
    fencing.asked.set(open.key, { ...open, answer });
    node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
    return;
  }
  // The operator may be working on the machine: an earlier reboot must not switch it on.
  node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
  fencing.asked.set(key, askedFor(node, fencing, wish));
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
