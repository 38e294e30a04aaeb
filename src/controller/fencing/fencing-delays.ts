import type { Millis } from "../../core/units.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { HAND_OVER_MS, handOver } from "./dc-handover.ts";
import { failureKey } from "./fencing-log.ts";
import type { FencingState } from "./fencing-state.ts";

/** The delay after the first failure. It doubles with each further failure. */
const BACK_OFF_MS: Millis = 5_000;
const BACK_OFF_MAX_MS: Millis = 60_000;

/** A node that was never seen gets this long after our start to appear before it is fenced. */
const START_UP_MS: Millis = 20_000;

/** After a local pause, a node listens for this many intervals before it fences another. */
const LISTEN_INTERVALS = 5;
const LISTEN_MIN_MS: Millis = 1_000;

interface Wanted {
  readonly target: string;
  readonly operation: FenceOperation;
}

/** The delay before a planned fencing, in addition to the priority delay. */
export function planDelay(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  wanted: Wanted,
): Millis {
  if (wanted.operation === "on") return backOff(fencing, wanted);
  const wait =
    backOff(fencing, wanted) +
    startupDelay(node, status, fencing, wanted.target) +
    untilHandedOver(node, wanted);
  return Math.max(wait, listenDelay(node, fencing));
}

/** Delays fencing after a local pause. Queued reports that peers do not hear this node may already be outdated. */
export function notePause(node: NodeFacts, fencing: FencingState): void {
  const { advertIntervalMs } = node.definition.messaging;
  const listenMs = Math.max(LISTEN_MIN_MS, LISTEN_INTERVALS * advertIntervalMs);
  fencing.unsureUntil = node.now + listenMs;
}

/** The time that this node must still listen before it may fence. */
export function listenDelay(node: NodeFacts, fencing: FencingState): Millis {
  return Math.max(0, fencing.unsureUntil - node.now);
}

/** The delay after consecutive failures. */
export function backOff(fencing: FencingState, wanted: Wanted): Millis {
  const failed = fencing.failures.get(failureKey(wanted));
  if (failed === undefined) return 0;
  return Math.min(BACK_OFF_MAX_MS, BACK_OFF_MS * 2 ** Math.min(10, failed.count - 1));
}

/**
 * A DC that fenced itself could neither verify the result nor restore its power. It transfers the DC role, so that
 * its successor fences it, and cuts its own power only if no node takes over in time.
 */
function untilHandedOver(node: ThisNode, { target }: Wanted): Millis {
  const isAlone = (node.view?.peers.length ?? 0) === 0;
  if (target !== node.self || isAlone) return 0;
  handOver(node);
  return HAND_OVER_MS;
}

/** Nodes that boot together do not come up at the same moment. */
function startupDelay(
  node: NodeFacts,
  status: CollectedStatus,
  fencing: FencingState,
  target: string,
): Millis {
  const isKnown = node.incarnations.has(target) || status.departure(target) !== undefined;
  return isKnown ? 0 : startupLeft(node, fencing);
}

export function startupLeft(node: NodeFacts, fencing: FencingState): Millis {
  return Math.max(0, fencing.startedAt + START_UP_MS - node.now);
}
