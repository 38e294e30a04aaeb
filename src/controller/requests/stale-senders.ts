import type { ControlFailure, ControlRequest } from "../../model/reports/control.ts";
import { isQuorate } from "../contracts/node-facts.ts";
import { fail } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Fencing } from "../fencing/fencing.ts";

/** `mayEnd`: the sender has not said yet whether it runs stale copies. */
export interface Refusal {
  readonly failure: ControlFailure;
  readonly mayEnd: boolean;
}

/**
 * A node that is recorded as off changes nothing through the DC. The agent of a stale primary would otherwise
 * withdraw its successor's promotion score or mark its data as outdated, and DRBD's handler would fence it.
 */
export function staleSenderRefusal(
  node: ThisNode,
  fencing: Fencing,
  from: string,
  request: ControlRequest,
): Refusal | undefined {
  if (request.method === "fence" && isFencingSuccessor(node, fencing, request)) {
    const failure = fail(
      "NOT_QUORATE",
      `${node.self} was paused, and ${request.target} may have taken over meanwhile: nothing was changed`,
      "repair the network between them, or run the command on the other side",
    );
    return { failure, mayEnd: false };
  }
  if (!isChange(request) || !fencing.returned.mayRunStaleCopies(from)) return undefined;
  const failure = fail(
    "RECORDED_AS_OFF",
    `${from} is recorded as off and has not rejoined: nothing was changed`,
    "run the command on another node",
  );
  return { failure, mayEnd: !fencing.returned.isKeptOut(from) };
}

/** A node that resumes while it is cut off finds no DC that could refuse the request. */
function isFencingSuccessor(
  node: ThisNode,
  { stale }: Fencing,
  { action, target }: Extract<ControlRequest, { method: "fence" }>,
): boolean {
  if (isQuorate(node) || (action !== "off" && action !== "reboot")) return false;
  return !node.members().has(target) && stale.mayBeCountedOffBy(target);
}

/** The changes that agents and their handlers can request. */
function isChange(request: ControlRequest): boolean {
  switch (request.method) {
    case "attribute":
      return request.action !== "get";
    case "record":
      return request.swap !== undefined;
    case "fence":
      return ["off", "reboot", "confirm"].includes(request.action);
    default:
      return ["override-set", "override-remove", "cleanup", "fail", "ticket"].includes(
        request.method,
      );
  }
}
