import type { Millis } from "../../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";

/** A frame sealed in advance, with its destination. */
export interface InterimFrame {
  readonly address: string;
  readonly port: number;
  readonly bytes: Uint8Array;
}

/** The stand-in heartbeats that keep this node up for its peers after its daemon has died. */
export interface InterimFrames {
  /** Between two rounds. */
  readonly everyMs: Millis;
  /** One frame for every peer on every link. */
  readonly rounds: readonly (readonly InterimFrame[])[];
}

/** A start takes half a second, on a busy machine two; a daemon that needs longer counts as lost. */
const SPAN_MS: Millis = 2_500;

/** At long intervals, one round makes the peers wait until the guardian has acted. */
const LEAST_ROUNDS = 1;

/** Several rounds fit into the detection time (1.5 intervals), because a starting process can stall. */
const ROUNDS_PER_INTERVAL = 2.5;

/** The limit over all links and peers, since each frame must be sealed and stored. */
const MAX_FRAMES = 2_000;

/** At shorter intervals, peers declare this node down before the guardian can send, so none are sealed. */
const SHORTEST_INTERVAL_MS: Millis = 50;

/** Marks a stand-in heartbeat. No ping uses this nonce, so it is never mistaken for an answer. */
export const NO_NONCE = Number.MAX_SAFE_INTEGER;

/**
 * Seals heartbeats for the time between this daemon's death and its successor's first frame. They are
 * unsolicited pongs with reserved, high counters. A peer that receives one rejects all ordinary frames of
 * this incarnation, so only the guardian may send them, once the process is gone.
 *
 * After each round, yields all rounds sealed so far.
 */
export function* interimFrames(context: MessagingContext): Generator<InterimFrames, void> {
  const { advertIntervalMs } = context.config;
  const everyMs = advertIntervalMs / ROUNDS_PER_INTERVAL;
  if (advertIntervalMs < SHORTEST_INTERVAL_MS) {
    yield { everyMs, rounds: [] };
    return;
  }
  const ways = [...context.peers.values()].flatMap((peer) =>
    peer.links.flatMap(({ address, port }) =>
      address === undefined ? [] : [{ to: peer.name, address, port }],
    ),
  );
  const count = Math.min(SPAN_MS / everyMs, MAX_FRAMES / Math.max(1, ways.length));
  const seal = (to: string): Uint8Array => context.sealLast({ kind: "pong", to, nonce: NO_NONCE });
  const rounds: InterimFrame[][] = [];
  while (rounds.length < Math.max(LEAST_ROUNDS, Math.floor(count))) {
    rounds.push(
      ways.map(({ to, address, port }) => ({
        address,
        port,
        bytes: seal(to),
      })),
    );
    yield { everyMs, rounds: [...rounds] };
  }
}
