import type { Millis } from "../../core/units.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { HAND_OVER_MS, handOver } from "./dc-handover.ts";
import { failureKey } from "./fencing-log.ts";
import type { FencingState } from "./fencing-state.ts";

/** The first failure is followed by another attempt after so long, each next after twice as long. */
const BACK_OFF_MS: Millis = 5_000;
const BACK_OFF_MAX_MS: Millis = 60_000;

/** A node that was never seen is given so long after our start before it counts as hanging. */
const START_UP_MS: Millis = 20_000;

/** After a pause of its own a node hears for so many intervals how things are before it fences anybody. */
const LISTEN_INTERVALS = 5;
const LISTEN_MIN_MS: Millis = 1_000;

interface Wanted {
  readonly target: string;
  readonly operation: FenceOperation;
}

/** The plan wants it: how long to wait first, beside the delay of priority. */
export function planDelay(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  wanted: Wanted,
): Millis {
  if (wanted.operation === "on") return backOff(fencing, wanted);
  const wait =
    backOff(fencing, wanted) +
    patience(node, status, fencing, wanted.target) +
    untilHandedOver(node, wanted);
  return Math.max(wait, untilSure(node, fencing));
}

/**
 * This node did not run for a moment. The others missed it, and what they said meanwhile (that they do
 * not hear it) is read only now: they may hear it again already.
 */
export function notePause(node: NodeFacts, fencing: FencingState): void {
  const { advertIntervalMs } = node.definition.messaging;
  const listenMs = Math.max(LISTEN_MIN_MS, LISTEN_INTERVALS * advertIntervalMs);
  fencing.unsureUntil = node.now + listenMs;
}

/** How long this node has to listen before it may judge others. */
export function untilSure(node: NodeFacts, fencing: FencingState): Millis {
  return Math.max(0, fencing.unsureUntil - node.now);
}

/** After failures in a row. */
export function backOff(fencing: FencingState, wanted: Wanted): Millis {
  const failed = fencing.failures.get(failureKey(wanted));
  if (failed === undefined) return 0;
  return Math.min(BACK_OFF_MAX_MS, BACK_OFF_MS * 2 ** Math.min(10, failed.count - 1));
}

/**
 * A coordinator that is to be fenced itself could not tell whether it worked, nor give itself power
 * again: it hands the DC role over, and its successor fences it. Only where nobody takes over in time
 * it cuts its own power.
 */
function untilHandedOver(node: ThisNode, { target }: Wanted): Millis {
  const isAlone = (node.view?.peers.length ?? 0) === 0;
  if (target !== node.self || isAlone) return 0;
  handOver(node);
  return HAND_OVER_MS;
}

/** Nodes that boot together do not come up at the same moment. */
function patience(
  node: NodeFacts,
  status: CollectedStatus,
  fencing: FencingState,
  target: string,
): Millis {
  const isKnown = node.incarnations.has(target) || status.departure(target) !== undefined;
  return isKnown ? 0 : Math.max(0, fencing.startedAt + START_UP_MS - node.now);
}
