import type { Instant } from "../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/*
 * Who asks for a silent peer in a large cluster.
 *
 * If all did, each with its helpers, one late advertisement would cause hundreds of frames, and these more late ones.
 * 1. The lookouts of a suspect are the next nodes after it by name, in a ring, that are heard and say that they hear it.
 *    They probe it as every node of a small cluster does.
 * 2. The others ping it late and rarely, and do not give it up while its lookouts vouch for it, up to the bound.
 *    That costs no frame: every advertisement says whom its sender hears.
 * 3. Lookouts that are silent themselves vouch for nobody. So a node that is cut off misses the others as soon as
 *    they miss it.
 * 4. A node relies only on nodes before it in the ring, so no two wait for each other.
 * 5. A quiet node (`sentries.ts`) is no lookout. Its own are the sentries. On a link without losses it waits for their
 *    next word before it pings: else all quiet nodes would wake up just when a lost sentry is taken over from.
 * 6. If the sentries cease to vouch without a verdict, the quiet node has not asked yet, and begins then. Where they have
 *    fallen silent, it gives the suspect up no later than them: rule 3 still holds.
 */

/** Up to five nodes, each is a lookout of all others. */
const LOOKOUTS = 4;

/** A single one may have a bad cable of its own. */
const VERDICTS = 2;

/** More than this share of a peer's advertisements was lost lately: one within the last thirty. */
const LOSSY_SHARE = 0.01;

/** Before a peer is judged: finds its lookouts if it has become suspect, and notes when they fall away (rule 6). */
export function followLookouts(context: MessagingContext, peer: RemotePeer): void {
  const { now, isQuiet } = context;
  if (now >= peer.detector.suspectAt && peer.lookouts === undefined) {
    peer.lookouts = lookoutsOf(context, peer);
    if (peer.lookouts.length === 0) context.hearingChanged = true;
  } else if (isQuiet && peer.lookouts?.length === 0) {
    // Of two sentries that were silent together, the other may have answered since.
    peer.lookouts = lookoutsOf(context, peer);
  }
  const { lookouts = [] } = peer;
  if (!isQuiet || lookouts.length === 0 || isVouchedFor(peer, now)) return;
  const silentAt = Math.max(...lookouts.map(({ detector }) => detector.suspectAt));
  peer.unvouchedAt ??= Math.min(now, silentAt);
}

/** Rule 1. None: this node is one of them. */
function lookoutsOf(
  { peers, self, now, isQuiet }: MessagingContext,
  suspect: RemotePeer,
): RemotePeer[] {
  const ring = [...peers.values()];
  if (isQuiet) return ring.filter((peer) => !suspect.isCovered && vouches(peer, suspect, now));
  if (peers.size <= LOOKOUTS) return [];
  const start = ring.indexOf(suspect);
  const found: RemotePeer[] = [];
  for (let i = 1; i < ring.length; i++) {
    const peer = ring[(start + i) % ring.length]!;
    if (isBetween(suspect.name, self, peer.name)) break;
    if (vouches(peer, suspect, now)) found.push(peer);
    if (found.length === LOOKOUTS) return found;
  }
  return [];
}

/** Rules 2 and 3. */
export function isVouchedFor(suspect: RemotePeer, now: Instant): boolean {
  const { lookouts = [] } = suspect;
  return !isGivenUp(suspect) && lookouts.some((peer) => vouches(peer, suspect, now));
}

/** Rule 5: until when a quiet node does nothing about a suspect that is vouched for. */
export function awaitsWordUntil(suspect: RemotePeer, now: Instant): Instant {
  const { lookouts = [], detector, intervalMs } = suspect;
  if (isLossy(suspect, now)) return now;
  const vouching = lookouts.filter((peer) => vouches(peer, suspect, now));
  const vouchedUntil = Math.max(...vouching.map((peer) => peer.detector.suspectAt));
  return Math.min(detector.suspectAt + intervalMs, vouchedUntil);
}

export function isLossy({ detector }: RemotePeer, now: Instant): boolean {
  return detector.regularity(now).lossShare > LOSSY_SHARE;
}

/** By its lookouts. */
export function isGivenUp({ lookouts = [], name }: RemotePeer): boolean {
  const verdicts = lookouts.filter(({ duty, hears }) => duty !== "quiet" && !hears.has(name));
  return verdicts.length > 0 && verdicts.length >= Math.min(VERDICTS, lookouts.length);
}

function vouches(peer: RemotePeer, suspect: RemotePeer, now: Instant): boolean {
  return peer.status === "up" && now < peer.detector.suspectAt && peer.hears.has(suspect.name);
}

/** In the ring of names. */
function isBetween(from: string, name: string, to: string): boolean {
  return from < to ? from < name && name < to : from < name || name < to;
}
