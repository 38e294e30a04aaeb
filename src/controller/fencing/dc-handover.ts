import type { Millis } from "../../core/units.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingState } from "./fencing-state.ts";

/** How long a DC that must be fenced waits for a successor. */
export const HAND_OVER_MS: Millis = 3_000;

/** Nodes of earlier releases know the code by this name. */
const MOVED = "OFFICE_MOVED";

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

/** Redirects the waiting requests once this node has lost the DC role. */
export function dcRoleMoved(node: NodeFacts, fencing: FencingState): void {
  for (const { respond } of fencing.forSuccessor.splice(0)) respond(moved(node.self));
}

export function tickForSuccessor(node: NodeFacts, fencing: FencingState): void {
  const { forSuccessor } = fencing;
  while (forSuccessor[0] !== undefined && forSuccessor[0].until <= node.now) {
    forSuccessor.shift()?.here();
  }
}
