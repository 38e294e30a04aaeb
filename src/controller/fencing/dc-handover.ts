import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { followsDc, isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Departures } from "./departures.ts";
import type { DeviceQueries } from "./device-queries.ts";
import type { FencingFailures } from "./fencing-failures.ts";
import type { OpenFencings } from "./open-fencings.ts";

/** How long a DC that must be fenced waits for a successor. */
export const HAND_OVER_MS: Millis = 3_000;

/** Nodes of earlier releases know the code by this name. */
const MOVED = "OFFICE_MOVED";

/** The code of a fence command whose DC lost its role after it had begun. */
export const INTERRUPTED = "FENCING_INTERRUPTED";

/** A request that is left to the next DC. */
interface ForSuccessor {
  readonly respond: Respond;
  /** Handles the request on this node if no successor takes over. */
  readonly here: () => void;
  readonly until: Instant;
}

/** Transfers the DC role to `to`, or to the best candidate. Does nothing if this node is not the DC. */
export function handOver(node: ThisNode, to?: string): void {
  if (!isDc(node)) return;
  node.events.add("cib", { kind: "transfer", ...(to === undefined ? {} : { to }) });
}

/** The reply of a node that gave up the DC role before it began to handle the request. */
export function moved(self: string): ControlReply {
  const message = `${self} has transferred the DC role to another node, which handles this request`;
  return fail(MOVED, message, "try again");
}

/** Whether the reply says that the request must be sent to the next DC. */
export function isMoved(reply: ControlReply): boolean {
  return !reply.ok && reply.code === MOVED;
}

interface DcHandoverDeps {
  readonly node: ThisNode;
  readonly open: OpenFencings;
  readonly departures: Departures;
  readonly failures: FencingFailures;
  readonly queries: DeviceQueries;
  readonly fencer: Fencer;
}

/** Passes fencings on to the next DC, or abandons them, when this node loses the role or must itself be fenced. */
export class DcHandover {
  readonly #node: ThisNode;
  readonly #open: OpenFencings;
  readonly #departures: Departures;
  readonly #failures: FencingFailures;
  readonly #queries: DeviceQueries;
  readonly #fencer: Fencer;
  /** Operators' requests to fence this node, which the next DC carries out. */
  readonly #forSuccessor: ForSuccessor[] = [];
  /** Replies to operators, for results that may never be committed. */
  readonly #lateReplies: { readonly at: Instant; readonly send: () => void }[] = [];

  constructor(deps: DcHandoverDeps) {
    this.#node = deps.node;
    this.#open = deps.open;
    this.#departures = deps.departures;
    this.#failures = deps.failures;
    this.#queries = deps.queries;
    this.#fencer = deps.fencer;
  }

  /**
   * Transfers the DC role before the DC itself is fenced. A DC that cut its own power could not record the result,
   * and its successor would switch it on again. Calls `here` for other targets, or if no node takes over.
   */
  leaveToSuccessor(
    request: Extract<ControlRequest, { method: "fence" }>,
    respond: Respond,
    here: () => void,
  ): void {
    const node = this.#node;
    const others = node.view?.peers.length ?? 0;
    if (request.target !== node.self || request.action === "on" || others === 0) {
      here();
      return;
    }
    if (!isDc(node)) {
      here();
      return;
    }
    this.#forSuccessor.push({ respond, here, until: node.now + HAND_OVER_MS });
    handOver(node);
  }

  /**
   * Called when this node loses the DC role. Abandons the fencings in progress and keeps finished results. If the
   * target took the quorum with it (one of two nodes), it must be fenced to regain quorum, so that fencing continues
   * under the same record. An operator's fencing that no successor can take over continues too, but only to verify
   * the orders that were given (`fencing.ts`).
   */
  endRole(): void {
    const node = this.#node;
    for (const { respond } of this.#forSuccessor.splice(0)) respond(moved(node.self));
    const members = node.members();
    const hasSuccessor = isQuorate(node) && members.size > 1;
    const verified = this.#open
      .all()
      .filter(({ byHand, target }) => byHand && !hasSuccessor && !members.has(target));
    const keep = [
      ...(node.view?.quorum.needsDismissal ?? []),
      ...verified.map(({ target }) => target),
    ];
    node.events.add("fencer", { kind: "reset", keep });
    node.events.later(() => this.#dropRequests(keep));
  }

  /**
   * Abandons an operator's fencing that outlasted this node's DC role, once another node is the DC. That node repeats
   * the command, and may restart the target. If this node then regained the role, it would cut the power again.
   */
  reconcile(): void {
    const node = this.#node;
    if (!this.#open.all().some(({ byHand, isCarried }) => byHand && isCarried)) return;
    if (!followsDc(node)) return;
    node.events.add("fencer", { kind: "reset" });
    node.events.later(() => this.#dropRequests([]));
  }

  /** Drops the requests that the fencer has not kept. */
  #dropRequests(keep: readonly string[]): void {
    const asked = this.#open.all();
    for (const { key } of asked) this.#open.remove(key);
    this.#departures.forgetProposals();
    this.#failures.forgetAll();
    this.#queries.cancelAll();
    const busy = this.#fencer.busy();
    const detail = interruptionText(this.#node);
    for (const request of asked) {
      const { target, byHand, answer, isOrdered } = request;
      if (isOrdered && keep.includes(target) && busy.includes(target)) {
        this.#open.add({
          ...request,
          isCarried: true,
          answer: byHand ? answer : () => undefined,
        });
      } else if (byHand)
        answer({ ok: false, confirmed: false, durationMs: 0, detail, isInterrupted: true });
    }
  }

  tick(): void {
    const [forSuccessor, lateReplies] = [this.#forSuccessor, this.#lateReplies];
    while (forSuccessor[0] !== undefined && forSuccessor[0].until <= this.#node.now) {
      forSuccessor.shift()?.here();
    }
    while (lateReplies[0] !== undefined && lateReplies[0].at <= this.#node.now)
      lateReplies.shift()?.send();
  }

  /** Calls `send` at that time. The times must not decrease. */
  replyAt(at: Instant, send: () => void): void {
    this.#lateReplies.push({ at, send });
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.#forSuccessor[0]?.until, this.#lateReplies[0]?.at]);
  }
}

export function interruptionText({ self }: NodeFacts): string {
  return `${self} lost the DC role before the command had finished`;
}
