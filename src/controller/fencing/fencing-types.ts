import type { Millis, WallTime } from "../../core/units.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";

/** The delay before a failed proposal is repeated. */
export const PROPOSE_AGAIN_MS: Millis = 500;

/** The answer to a request for a fencing, once the result is committed. */
export interface FencingAnswer {
  readonly ok: boolean;
  readonly confirmed: boolean;
  readonly device?: string;
  readonly detail: string;
  readonly durationMs: Millis;
  /** There is no result, because this node lost the DC role. */
  readonly isInterrupted?: boolean;
}

export interface FencingRequest {
  readonly key: string;
  readonly target: string;
  readonly operation: FenceOperation;
  readonly reason: string;
  readonly requestedBy: string;
  readonly timeoutMs: Millis;
  readonly delayMs?: Millis;
  readonly byHand?: boolean;
  /** With `on`: the plan unfences the node. */
  readonly unfence?: boolean;
  readonly answer: (answer: FencingAnswer) => void;
  /** Receives a success at once. `answer` follows only if this node can commit it. */
  readonly beforeCommit?: (answer: FencingAnswer) => void;
}

export interface PendingFencing extends FencingRequest {
  /** The fencer has the request. */
  isOrdered?: true;
  /** It began under an earlier role of this node. */
  readonly isCarried?: true;
  /** The id of the record in the CIB. */
  readonly id: string;
  readonly startedAt: WallTime;
  /** The target's incarnation at the time of the request. */
  readonly incarnation: number | undefined;
}

/** Numbers the requests, records and device runs of this incarnation. */
export class Serials {
  #last = 0;

  next(): number {
    this.#last += 1;
    return this.#last;
  }

  /** The id of a device run for another node. It is negative, so that it cannot collide with those of the fencer. */
  nextOwnRun(): number {
    return -this.next();
  }
}
