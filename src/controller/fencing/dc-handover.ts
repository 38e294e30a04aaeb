import type { Millis } from "../../core/units.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingState } from "./fencing-state.ts";

/** So long a coordinator that is to be fenced waits for somebody to take over. */
export const HAND_OVER_MS: Millis = 3_000;

/** Nodes of earlier releases know the code by this name. */
const MOVED = "OFFICE_MOVED";

/** Transfers the DC role to `to`, or to the member that is fittest. Does nothing if this node is not the DC. */
export function handOver(node: ThisNode, to?: string): void {
  if (!isDc(node)) return;
  node.events.add("cib", { kind: "transfer", ...(to === undefined ? {} : { to }) });
}

/** The answer of a node that has not begun with a request, and is not the DC any more. */
export function moved(self: string): ControlReply {
  const message = `${self} has transferred the DC role to another node, which does it`;
  return fail(MOVED, message, "try again");
}

/** The coordinator gave the DC role away rather than do it: to be asked of its successor. */
export function isMoved(reply: ControlReply): boolean {
  return !reply.ok && reply.code === MOVED;
}

/**
 * Cutting its own power a coordinator could not say what came of it, and its successor would give
 * the power back: so it hands the DC role over first. Where nobody takes it, `here` is called.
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

/** The DC role is another node's, or nobody's. */
export function dcRoleMoved(node: NodeFacts, fencing: FencingState): void {
  for (const { respond } of fencing.forSuccessor.splice(0)) respond(moved(node.self));
}

export function tickForSuccessor(node: NodeFacts, fencing: FencingState): void {
  const { forSuccessor } = fencing;
  while (forSuccessor[0] !== undefined && forSuccessor[0].until <= node.now) {
    forSuccessor.shift()?.here();
  }
}
