import type { ControlFailure, ControlRequest } from "../../model/reports/control.ts";
import { fail } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingState } from "../fencing/fencing-state.ts";
import { isKeptOut, mayRunStaleCopies } from "../fencing/returned-nodes.ts";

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
  fencing: FencingState,
  from: string,
  request: ControlRequest,
): Refusal | undefined {
  if (!isChange(request) || !mayRunStaleCopies(node, fencing, from)) return undefined;
  const failure = fail(
    "RECORDED_AS_OFF",
    `${from} is recorded as off and has not rejoined: nothing was changed`,
    "run the command on another node",
  );
  return { failure, mayEnd: !isKeptOut(node, fencing, from) };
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
