import type { Instant, Millis } from "../../core/units.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { HAND_OVER_MS, handOver } from "./dc-handover.ts";
import type { FencingFailures } from "./fencing-failures.ts";

/** A node that was never seen gets this long after our start to appear before it is fenced. */
const START_UP_MS: Millis = 20_000;

/** After a local pause, a node listens for this many intervals before it fences another. */
const LISTEN_INTERVALS = 5;
const LISTEN_MIN_MS: Millis = 1_000;

interface Wanted {
  readonly target: string;
  readonly operation: FenceOperation;
}

/** The reasons to wait before a fencing, apart from the turns of an even split. */
export class FencingDelays {
  readonly #node: ThisNode;
  readonly #failures: FencingFailures;
  readonly #status: CollectedStatus;
  readonly #startedAt: Instant;
  /** After a local pause, this node listens until this time before it fences. */
  #unsureUntil: Instant = Number.NEGATIVE_INFINITY;

  constructor(node: ThisNode, failures: FencingFailures, status: CollectedStatus) {
    this.#node = node;
    this.#startedAt = node.now;
    this.#failures = failures;
    this.#status = status;
  }

  /** The delay before a planned fencing, in addition to the priority delay. */
  forPlan(wanted: Wanted): Millis {
    if (wanted.operation === "on") return this.#failures.backOff(wanted);
    const wait =
      this.#failures.backOff(wanted) +
      this.#untilSeen(wanted.target) +
      untilHandedOver(this.#node, wanted);
    return Math.max(wait, this.listening());
  }

  /** Delays fencing after a local pause. Queued reports that peers do not hear this node may already be outdated. */
  paused(): void {
    const { advertIntervalMs } = this.#node.definition.messaging;
    const listenMs = Math.max(LISTEN_MIN_MS, LISTEN_INTERVALS * advertIntervalMs);
    this.#unsureUntil = this.#node.now + listenMs;
  }

  /** The time that this node must still listen before it may fence. */
  listening(): Millis {
    return Math.max(0, this.#unsureUntil - this.#node.now);
  }

  /** Nodes that boot together do not come up at the same moment. */
  #untilSeen(target: string): Millis {
    const isKnown =
      this.#node.incarnations.has(target) || this.#status.departure(target) !== undefined;
    return isKnown ? 0 : this.startup();
  }

  startup(): Millis {
    return Math.max(0, this.#startedAt + START_UP_MS - this.#node.now);
  }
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
