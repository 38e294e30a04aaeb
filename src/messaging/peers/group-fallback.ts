import type { Instant, Millis } from "../../core/units.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";

/* The rules of `group-reach.ts` that apply whenever a frame is sent. */

/** This many consecutive pings show that multicast does not arrive. */
export const PINGS = 6;
const STREAK_INTERVALS = 3;

/**
 * Ping numbers start at `MISSING` if the sender misses multicast, and otherwise at `NOT_MISSING`. Release 0.4
 * relies on both values.
 */
export const MISSING = 2 ** 41;
const NOT_MISSING = 2 ** 40;

/** Whether the peer needs a unicast copy of a multicast frame. `isNews` marks changed content. */
export function needsCopies(
  peer: RemotePeer,
  link: PeerLink,
  now: Instant,
  isNews: boolean,
): boolean {
  const { group, links, detector } = peer;
  if (now < link.copiesUntil) return true;
  const { length, at } = group.pings;
  if (isNews && length > 1 && continuesStreak(at, now, detector.intervalMs)) return true;
  return now < group.meetsUntil && links.every(({ hearsUs }) => !hearsUs);
}

/** The number of a ping on that link, which tells the peer whether its group reaches us there. */
export function pingNumber({ groupless }: PeerLink, count: number): number {
  return count + (groupless.length >= PINGS - 1 ? MISSING : NOT_MISSING);
}

export function continuesStreak(before: Instant, now: Instant, intervalMs: Millis): boolean {
  return now - before <= STREAK_INTERVALS * intervalMs;
}
