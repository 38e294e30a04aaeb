import type { Millis } from "../../core/units.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { followsDc, isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingState } from "./fencing-state.ts";

/** How long a DC that must be fenced waits for a successor. */
export const HAND_OVER_MS: Millis = 3_000;

/** Nodes of earlier releases know the code by this name. */
const MOVED = "OFFICE_MOVED";

/** The code of a fence command whose DC lost its role after it had begun. */
export const INTERRUPTED = "FENCING_INTERRUPTED";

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

/**
 * Transfers the DC role before the DC itself is fenced. A DC that cut its own power could not record the result,
 * and its successor would switch it on again. Calls `here` for other targets, or if no node takes over.
 */
export function leaveToSuccessor(
  node: ThisNode,
  fencing: FencingState,
  request: Extract<ControlRequest, { method: "fence" }>,
  respond: Respond,
  here: () => void,
): void {
  const others = node.view?.peers.length ?? 0;
  if (request.target !== node.self || request.action === "on" || others === 0) {
    here();
    return;
  }
  if (!isDc(node)) {
    here();
    return;
  }
  fencing.forSuccessor.push({ respond, here, until: node.now + HAND_OVER_MS });
  handOver(node);
}

/**
 * Called when this node loses the DC role. Abandons the fencings in progress and keeps finished results. If the
 * target took the quorum with it (one of two nodes), it must be fenced to regain quorum, so that fencing continues
 * under the same record. An operator's fencing that no successor can take over continues too, but only to verify
 * the orders that were given (`FencingState`).
 */
export function endFencingAsCoordinator(node: ThisNode, fencing: FencingState): void {
  for (const { respond } of fencing.forSuccessor.splice(0)) respond(moved(node.self));
  const members = node.members();
  const hasSuccessor = isQuorate(node) && members.size > 1;
  const verified = [...fencing.asked.values()].filter(
    ({ byHand, target }) => byHand && !hasSuccessor && !members.has(target),
  );
  const keep = [
    ...(node.view?.quorum.needsDismissal ?? []),
    ...verified.map(({ target }) => target),
  ];
  node.events.add("fencer", { kind: "reset", keep });
  node.events.later(() => dropRequests(node, fencing, keep));
}

/**
 * Abandons an operator's fencing that outlasted this node's DC role, once another node is the DC. That node repeats
 * the command, and may restart the target. If this node then regained the role, it would cut the power again.
 */
export function yieldToSuccessor(node: ThisNode, fencing: FencingState): void {
  if (![...fencing.asked.values()].some(({ byHand, isCarried }) => byHand && isCarried)) return;
  if (!followsDc(node)) return;
  node.events.add("fencer", { kind: "reset" });
  node.events.later(() => dropRequests(node, fencing, []));
}

/** Drops the requests that the fencer has not kept. */
function dropRequests(node: NodeFacts, fencing: FencingState, keep: readonly string[]): void {
  const asked = [...fencing.asked.values()];
  const probes = [...fencing.probes, ...fencing.routineProbes];
  fencing.asked.clear();
  fencing.ending.clear();
  fencing.notBegun.length = 0;
  fencing.probes.clear();
  fencing.routineProbes.clear();
  fencing.failures.clear();
  for (const [key, told] of probes) told({ kind: "probed", key, target: "", answers: [] });
  const busy = fencing.fencer.busy();
  const detail = interruptionText(node);
  for (const request of asked) {
    const { key, target, byHand, answer, isOrdered } = request;
    if (isOrdered && keep.includes(target) && busy.includes(target)) {
      fencing.asked.set(key, {
        ...request,
        isCarried: true,
        answer: byHand ? answer : () => undefined,
      });
    } else if (byHand)
      answer({ ok: false, confirmed: false, durationMs: 0, detail, isInterrupted: true });
  }
}

export function interruptionText({ self }: NodeFacts): string {
  return `${self} lost the DC role before the command had finished`;
}

export function tickForSuccessor(node: NodeFacts, fencing: FencingState): void {
  const { forSuccessor, lateReplies } = fencing;
  while (forSuccessor[0] !== undefined && forSuccessor[0].until <= node.now) {
    forSuccessor.shift()?.here();
  }
  while (lateReplies[0] !== undefined && lateReplies[0].at <= node.now) lateReplies.shift()?.send();
}
