import type { Instant, Millis } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { ControlFailure, ControlRequest, FenceReport } from "../../model/reports/control.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Fencing } from "../fencing/fencing.ts";
import type { FencingAnswer } from "../fencing/fencing-types.ts";
import type { TakeoverRecord } from "./takeover-record.ts";

type Confirmation = Pick<
  Extract<ControlRequest, { method: "fence" }>,
  "target" | "author" | "staysOff"
>;

/** The time for the election, the commit and the tie-breaker's record. */
const TIMEOUT_MS: Millis = 20_000;

const STILL_NOT_QUORATE =
  "bring other nodes back, or confirm that they are off too, and keep them off until that has succeeded; if more than half of the votes are off for good: paceline cluster recover";

/** A confirmation whose reply is outstanding. */
interface Pending {
  readonly target: string;
  readonly respond: Respond;
  readonly since: Instant;
  readonly awaitsTieBreaker: boolean;
  /** The ids of earlier confirmations for the target. */
  readonly earlier: readonly string[];
}

/**
 * Handles `paceline fence confirm`. A successful reply means that the operator may boot the node again.
 *
 * On a side without quorum, a confirmation can force a takeover (`consensus/takeover.ts`):
 * 1. All members learn of it, because only the one with the newest log can be elected.
 * 2. It is refused while the arbiter or disk does not answer, unless the operator promises to keep the node off.
 * 3. Without that promise, the reply waits until the tie-breaker has recorded the takeover.
 */
export class Confirmations {
  readonly #record: TakeoverRecord;
  readonly #pending = new Set<Pending>();

  constructor(record: TakeoverRecord) {
    this.#record = record;
  }

  nextDeadline(): Instant | undefined {
    const [first] = this.#pending;
    return first && first.since + TIMEOUT_MS;
  }

  handle(node: ThisNode, fencing: Fencing, request: Confirmation, respond: Respond): void {
    const { target, author } = request;
    const refusal = this.#refusal(node, request);
    if (refusal !== undefined) {
      respond(refusal);
      return;
    }
    const earlier = confirmationsOf(node, target).map(({ id }) => id);
    const awaitsTieBreaker = !isQuorate(node) && request.staysOff !== true;
    const pending = { target, respond, since: node.now, awaitsTieBreaker, earlier };
    this.#pending.add(pending);
    for (const { name } of isQuorate(node) ? [] : (node.view?.peers ?? [])) {
      node.send(name, { t: "confirmed", target, author });
    }
    acceptConfirmation(fencing, request, (said) => {
      if (!said.ok && this.#pending.delete(pending)) respond(ok(reportOf(target, said)));
    });
    node.events.atLast(() => {
      const { view } = node;
      if (view === undefined || isQuorate(node) || !this.#pending.delete(pending)) return;
      // The confirmation is committed only with quorum, which may never return.
      const { votes, needed } = view.quorum;
      const message = `${target} counts as off for ${node.self}, but this side still has no quorum: ${votes} votes, ${needed} needed`;
      respond(fail("NOT_QUORATE", message, STILL_NOT_QUORATE));
    });
  }

  reconcile(node: NodeFacts): void {
    for (const pending of this.#pending) {
      const { target, respond, since, awaitsTieBreaker, earlier } = pending;
      const record = confirmationsOf(node, target).find(({ id }) => !earlier.includes(id));
      const isCommitted = record !== undefined;
      const isDone = isCommitted && !(awaitsTieBreaker && this.#record.isPending(node, target));
      if (!isDone && node.now < since + TIMEOUT_MS) continue;
      this.#pending.delete(pending);
      const said = { ok: true, detail: record?.detail ?? "", durationMs: node.now - since };
      respond(isDone ? ok(reportOf(target, said)) : unfinished(target, isCommitted));
    }
  }

  #refusal(node: NodeFacts, { target, staysOff }: Confirmation): ControlFailure | undefined {
    if (node.members().has(target)) {
      const message = `${target} is a member of the cluster right now, so it is running`;
      return fail("NODE_ALIVE", message, `to cut its power: paceline fence off ${target}`);
    }
    if (staysOff || !this.#record.isOutOfReach(node)) return undefined;
    return fail(
      "TIE_BREAKER_UNREACHABLE",
      `the tie-breaker does not answer, and may let ${target} start the resources too when it boots: nothing was changed`,
      `repair the tie-breaker; or, if ${target} stays off until it answers: paceline fence confirm ${target} --stays-off`,
    );
  }
}

/** Counts a node as off on this member. The member that is or becomes the DC commits that. */
export function acceptConfirmation(
  fencing: Fencing,
  { target, author }: Confirmation,
  answer: (said: FencingAnswer) => void = () => undefined,
): void {
  fencing.requests.confirmOff({
    key: `hand-${fencing.ids.next()}-${target}`,
    target,
    operation: "off",
    reason: `${author} confirmed it`,
    requestedBy: author,
    timeoutMs: 0,
    byHand: true,
    answer,
  });
}

function confirmationsOf({ cib }: NodeFacts, name: string): FencingRecord[] {
  return cib.fencing.filter(
    ({ target, outcome }) => target === name && outcome === "confirmed-by-operator",
  );
}

function reportOf(
  target: string,
  { ok, detail, durationMs }: Omit<FencingAnswer, "confirmed">,
): FenceReport {
  const outcome = ok ? "confirmed-by-operator" : "failed";
  return { target, action: "confirm", outcome, detail, durationMs };
}

function unfinished(target: string, isCommitted: boolean): ControlFailure {
  return isCommitted
    ? fail(
        "TIMED_OUT",
        `${target} counts as off, but the tie-breaker has not recorded that`,
        `keep ${target} off until the tie-breaker answers, or it may start the resources too`,
      )
    : fail(
        "TIMED_OUT",
        `${target} counts as off, but no DC has committed that yet`,
        `keep ${target} off, and see \`paceline status\``,
      );
}
