import type { Millis } from "../core/units.ts";
import { closestSpacing, type DetectorTiming } from "./detector-timing.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";
import { isLastToJudge } from "./sentries.ts";

/**
 * More suspects than this share the pings that so many get: where most peers are silent at once, either nothing
 * reaches them, or the machines can hardly follow, and pings would keep them from it.
 */
const PROBED_AT_ONCE = 3;

/** A sentry has pinged so often before it follows the verdict of others: its knock has had time to be answered. */
const CONFIRMING_ROUNDS = 3;

/** How much more rarely each suspect is pinged than a single one. */
export function probeShare({ peers }: MessagingContext): number {
  let suspects = 0;
  for (const { probeRounds } of peers.values()) {
    if (probeRounds !== undefined) suspects++;
  }
  return Math.max(1, suspects / PROBED_AT_ONCE);
}

/** In a large cluster, more are overdue than are probed at once, or the machines cannot follow. */
export function areManyLate({ config, peers, now, isSlowed }: MessagingContext): boolean {
  if (!config.hasSentries) return false;
  if (isSlowed) return true;
  let late = 0;
  for (const { status, detector } of peers.values()) {
    if (status === "up" && now >= detector.suspectAt) late++;
  }
  return late > PROBED_AT_ONCE;
}

/** Rule 9 of `sentries.ts`. Where many are silent, it is more likely that all are late. */
export function isHurried(context: MessagingContext, suspect: RemotePeer): boolean {
  return isLastToJudge(context, suspect) && probeShare(context) === 1;
}

/** The other sentries have given it up, and it has not answered this one either. */
export function isConfirmed(context: MessagingContext, suspect: RemotePeer): boolean {
  return hasAsked(suspect) && isHurried(context, suspect);
}

export function untilNextProbe(
  context: MessagingContext,
  suspect: RemotePeer,
  { probeSpacingMs }: DetectorTiming,
): Millis {
  const usualMs = probeSpacingMs * probeShare(context);
  if (hasAsked(suspect) || !isHurried(context, suspect)) return usualMs;
  return Math.min(usualMs, closestSpacing(suspect.roundTripMs));
}

function hasAsked({ probeRounds = 0 }: RemotePeer): boolean {
  return probeRounds >= CONFIRMING_ROUNDS;
}
