import type { Instant } from "../../core/units.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { Departures } from "./departures.ts";
import type { DeviceCalls } from "./device-calls.ts";
import type { DeviceChecks } from "./device-checks.ts";
import type { FenceAgents } from "./fence-agents.ts";
import type { FencingFailures } from "./fencing-failures.ts";
import { isSameAim } from "./fencing-failures.ts";
import {
  closeRecord,
  type Fenced,
  followsOpenOff,
  pendingRecord,
  recordOf,
  recordStep,
} from "./fencing-log.ts";
import { recentFencings } from "./fencing-records.ts";
import type { FencingResults, Uncommitted } from "./fencing-results.ts";
import type { FencingAnswer, FencingRequest, PendingFencing, Serials } from "./fencing-types.ts";
import { PROPOSE_AGAIN_MS } from "./fencing-types.ts";
import type { NodeUnfencing } from "./node-unfencing.ts";
import type { OffTimes } from "./off-times.ts";
import type { OpenFencings } from "./open-fencings.ts";

interface ClusterFencingDeps {
  readonly node: ThisNode;
  readonly agents: FenceAgents;
  readonly departures: Departures;
  readonly results: FencingResults;
  readonly open: OpenFencings;
  readonly failures: FencingFailures;
  readonly ids: Serials;
  readonly calls: DeviceCalls;
  readonly offTimes: OffTimes;
  readonly checks: DeviceChecks;
  readonly unfencing: NodeUnfencing;
  readonly fencer: Fencer;
}

/**
 * Carries a fencing from its request to its committed result.
 *
 * The intent to fence is committed before any device is switched. This proves that the DC still has quorum *after* the
 * loss: an isolated DC loses its peers one by one, and briefly believes that it has quorum without the first.
 *
 * No recovery starts until the result is committed, so a later DC also knows that the node is off. The record
 * applies until the node is a member again in a later incarnation, which is recorded too (`over`).
 *
 * A survivor without quorum (two nodes) fences first and then counts the other node as absent, so that it can be
 * elected and commit the record.
 */
export class ClusterFencing {
  readonly #node: ThisNode;
  readonly #agents: FenceAgents;
  readonly #departures: Departures;
  readonly #results: FencingResults;
  readonly #open: OpenFencings;
  readonly #failures: FencingFailures;
  readonly #ids: Serials;
  readonly #calls: DeviceCalls;
  readonly #offTimes: OffTimes;
  readonly #checks: DeviceChecks;
  readonly #unfencing: NodeUnfencing;
  readonly #fencer: Fencer;
  /** Requests whose intent could not be committed yet. */
  #notBegun: PendingFencing[] = [];
  #retryAt: Instant | undefined;

  constructor(deps: ClusterFencingDeps) {
    this.#node = deps.node;
    this.#agents = deps.agents;
    this.#departures = deps.departures;
    this.#results = deps.results;
    this.#open = deps.open;
    this.#failures = deps.failures;
    this.#ids = deps.ids;
    this.#calls = deps.calls;
    this.#offTimes = deps.offTimes;
    this.#checks = deps.checks;
    this.#unfencing = deps.unfencing;
    this.#fencer = deps.fencer;
  }

  /** Called when this node becomes the DC. */
  takeRole(): void {
    const node = this.#node;
    this.#agents.configure();
    node.events.add("fencer", {
      kind: "history",
      fencings: recentFencings(node.cib.fencing, node.wall()),
    });
    this.#departures.update();
    this.#closePending();
    this.#results.commit();
  }

  tick(): void {
    if (this.#retryAt === undefined || this.#retryAt > this.#node.now) return;
    this.#retryAt = undefined;
    for (const asked of this.#notBegun.splice(0)) {
      if (this.#open.get(asked.key) === asked) this.#commitIntent(asked);
    }
  }

  /** Commits the intent, then fences. An acting DC has no quorum and skips the commit. */
  start(request: FencingRequest): void {
    const asked = this.#pending(request);
    this.#open.add(asked);
    if (isDc(this.#node)) this.#commitIntent(asked);
    else orderFencing(this.#node, asked);
  }

  /** Assigns a request its CIB record, which all its attempts share. */
  #pending(request: FencingRequest): PendingFencing {
    const node = this.#node;
    const underWay = this.#open.all().find((each) => isSameAim(each, request));
    const before = this.#failures.of(request);
    return {
      ...request,
      ...(followsOpenOff(node, request) && { operation: "off" }),
      id: underWay?.id ?? before?.id ?? `${node.self}-${node.incarnation}-${this.#ids.next()}`,
      startedAt: underWay?.startedAt ?? before?.since ?? node.wall(),
      incarnation: node.incarnations.get(request.target),
    };
  }

  #commitIntent(asked: PendingFencing): void {
    const node = this.#node;
    const { key, target, byHand = false } = asked;
    const wasAway = !node.members().has(target);
    const dropped = (why: string): void => {
      this.#open.remove(key);
      const detail = `${target} is not fenced: ${why}`;
      asked.answer({ ok: false, confirmed: false, durationMs: 0, detail, isInterrupted: byHand });
    };
    node.events.propose({ kind: "record-fencing", record: pendingRecord(asked) }, (result) => {
      if (this.#open.get(key) !== asked) return;
      if (wasAway && !byHand && node.members().has(target)) {
        dropped("it is back");
        if (result.ok) this.#withdrawPending(asked);
      } else if (result.ok) {
        if (byHand || !this.#isDoneMeanwhile(asked)) orderFencing(node, asked);
      } else if (byHand) dropped(result.message);
      else {
        // If this node is about to lose the DC role, the request is dropped then.
        this.#notBegun.push(asked);
        this.#retryAt = node.now + PROPOSE_AGAIN_MS;
      }
    });
  }

  /** Attaches the request to a fencing, such as an operator's, that succeeded during the commit. */
  #isDoneMeanwhile(asked: PendingFencing): boolean {
    const done = this.#results.find(asked);
    if (done === undefined) return false;
    this.#open.remove(asked.key);
    done.alsoAsked.push(asked.answer);
    return true;
  }

  /** Handles the result of the fencer. */
  fenced(result: Fenced): void {
    const node = this.#node;
    const requests = result.keys.flatMap((key) => {
      const request = this.#open.get(key);
      this.#open.remove(key);
      return request ?? [];
    });
    this.#calls.fencingEnded(result.target);
    const [first] = requests;
    if (first === undefined) return;
    this.#offTimes.fenced(result);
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
      this.#failed(result, asked);
      answer(false, result.detail);
    } else if (result.operation !== "on" && isBack(node, asked)) {
      closeRecord(node, result, asked, "succeeded");
      answer(
        false,
        `${result.target} has restarted since: the incarnation that was fenced is gone`,
      );
    } else if (result.operation === "on" && !asked.unfence && !isDc(node)) {
      // Nothing depends on its record, and quorum may depend on this node.
      this.#failures.forget(asked);
      answer(true, result.detail);
    } else {
      for (const request of requests)
        request.beforeCommit?.({ ...result, confirmed: result.confirmedBy !== undefined });
      this.#succeeded({ result, request: asked, answer });
    }
  }

  #failed(result: Fenced, request: PendingFencing): void {
    const { target } = result;
    const code = request.unfence === true ? "UNFENCING_FAILED" : "FENCING_FAILED";
    recordStep(this.#node, { code, node: target, detail: result.detail });
    this.#checks.repeat(target);
    const count = this.#failures.add(request, result.detail);
    const detail = count === 1 ? result.detail : `attempt ${count}: ${result.detail}`;
    closeRecord(this.#node, { ...result, detail }, request, "failed");
  }

  #succeeded({ result, request, answer }: Success): void {
    const node = this.#node;
    const { target, confirmedBy, operation } = result;
    const outcome = confirmedBy === undefined ? "succeeded" : "confirmed-by-operator";
    this.#failures.forget(request);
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
    if (operation !== "on")
      dismiss(node, target, confirmedBy === undefined ? "fenced" : "operator");
    this.#results.add({
      record,
      alsoAsked,
      dropped: () => {
        const why = `${target} is back`;
        this.#departures.update();
        answer(false, why);
        for (const also of alsoAsked)
          also({ ok: false, confirmed: false, detail: why, durationMs });
        node.events.add("fencer", { kind: "committed", target });
        node.events.add("coordinator", { kind: "replan", reason: why });
      },
      done: () => {
        this.#departures.update();
        if (request.unfence === true) this.#unfencing.record(target, () => answer(true, detail));
        else answer(true, detail);
        for (const also of alsoAsked) also({ ok: true, confirmed, detail, durationMs });
        node.events.add("fencer", { kind: "committed", target });
        node.events.add("coordinator", { kind: "replan", reason: `${target} was fenced` });
      },
    });
  }

  /** An operator confirms that a node is off: that ends any fencing of it that is under way. */
  confirmOff(request: FencingRequest): void {
    const { target, key, requestedBy } = request;
    const open = this.#open.of(target)[0];
    if (open !== undefined && this.#fencer.busy().includes(target)) {
      const answer = (said: FencingAnswer): void => {
        open.answer(said);
        request.answer(said);
      };
      this.#open.add({ ...open, answer });
      this.#node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
      return;
    }
    // The operator may be working on the machine: an earlier reboot must not switch it on.
    this.#node.events.add("fencer", { kind: "confirm", target, author: requestedBy });
    this.#open.add(this.#pending(request));
    this.fenced({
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

  /** Marks the pending fencings of earlier DCs as failed, because their results are unknown. */
  #closePending(): void {
    const node = this.#node;
    if (!isDc(node)) return;
    const own = this.#openIds();
    for (const record of node.cib.fencing) {
      if (record.outcome !== "pending" || own.includes(record.id)) continue;
      const detail = "the DC changed before the result was recorded";
      const closed = { ...record, outcome: "failed", finishedAt: node.wall(), detail } as const;
      node.events.propose({ kind: "record-fencing", record: closed }, () => undefined);
    }
  }

  /** Closes the record of a fencing whose target joined while the record was being committed. */
  #withdrawPending(asked: PendingFencing): void {
    if (this.#openIds().includes(asked.id)) return;
    const detail = `${asked.target} has joined before it was fenced`;
    const record = {
      ...pendingRecord(asked),
      outcome: "withdrawn",
      finishedAt: this.#node.wall(),
      detail,
    } as const;
    this.#node.events.propose({ kind: "record-fencing", record }, () => undefined);
  }

  /** The records that this node will still write. */
  #openIds(): string[] {
    return [...this.#open.all(), ...this.#results.records()].map(({ id }) => id);
  }

  nextDeadline(): Instant | undefined {
    return this.#retryAt;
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

/** Whether the target was heard in a later incarnation since the order, and is therefore running. */
function isBack(node: NodeFacts, request: PendingFencing): boolean {
  return node.incarnations.get(request.target) !== request.incarnation;
}

interface Success {
  readonly result: Fenced;
  readonly request: PendingFencing;
  readonly answer: (ok: boolean, detail: string) => void;
}

/** Elections and quorum count that node as absent from now on, until it is seen again. */
function dismiss(node: ThisNode, target: string, why: "fenced" | "operator"): void {
  node.events.add("cib", { kind: "peer-dismissed", node: target, why });
  node.events.add("membership", { kind: "dismissed", node: target, why });
}
