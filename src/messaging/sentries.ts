import type { Instant, Millis } from "../core/units.ts";
import type { AdvertBody } from "../model/peer.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/*
 * Who listens to whom in a large cluster.
 *
 * If each of 64 nodes read every advertisement, they would read 4000 in an interval, and wake their main loops as
 * often for every loss. So most are quiet:
 *
 *     quiet ──every interval──► sentry ──every interval: whom it hears──► all
 *     quiet ──once in a round of several intervals──────────────────────► all
 *
 * 1. A sentry does what every node of a small cluster does. A node starts as one. It becomes quiet while two
 *    sentries before it hear it and answer it, and it has nothing to add to what they say. The DC is before all
 *    others, so it fences and plans by what it hears itself. The others follow by name.
 * 2. To be quiet says: "I hear whom the sentries hear." So the membership need not wait for its word of a loss.
 * 3. Between quiet nodes, one is covered while a sentry hears both. Then only its rounds are waited for. If the
 *    sentries give it up, and no other node, it is down at once. If it loses its cover in any other way, it is
 *    probed first: it may be the sentries that are lost, or deaf (`sentry-cover.ts`).
 * 4. A node becomes a sentry again when rule 2 is no longer true of it, or sentries are lacking. Those first by
 *    name go first, which mostly spares the others the need (`sentry-duty.ts`).
 * 5. So a cut between two living nodes has both speak for themselves, and a third that hears both.
 * 6. All are sentries while a node is heard that takes no part, such as one of an earlier release.
 * 7. A sentry tells of a single loss at once only those that act on it. The others learn it within the interval.
 * 8. The first node tells the other sentries before all. They advertise in step with it (`advertiser.ts`), so a quiet
 *    node is woken once for all of them, even where nodes wait for each other's processors.
 * 9. A takeover waits for the last sentry, which the news from the first makes later still. So once the others have
 *    given a quiet node up, the last one allows it only the time of a calm machine. (Lifeguard, Dadgar et al. 2018,
 *    also shortens a suspicion that others confirm.)
 * 10. A loss sets all to work at once, which makes nodes late that share processors. So a node that falls silent just
 *     then gets an interval more. Not if this node hears nobody, or others count on its letting go in time.
 * 11. A node that alone is missing is not given the time by which all are late (`stragglers.ts`).
 */

/** One watches the other. If both fail together, others step in before anybody is missed. */
export const SENTRIES = 2;

/** A round has so many intervals for each node, within these limits. A cut between two quiet nodes shows after two. */
const ROUND_INTERVALS_PER_NODE = 2;
const ROUND_MAX_MS: Millis = 10_000;
const ROUND_MIN_INTERVALS = 8;

/** Within so many intervals all have heard of a node that came or went, though a frame was lost. */
export const NEWS_INTERVALS = 3;

/** A quiet node speaks to all once in this time. */
export function roundMs({ config: { nodes, advertIntervalMs } }: MessagingContext): Millis {
  const wantedMs = ROUND_INTERVALS_PER_NODE * nodes.length * advertIntervalMs;
  return Math.max(ROUND_MIN_INTERVALS * advertIntervalMs, Math.min(wantedMs, ROUND_MAX_MS));
}

/** The sentries that this node can rely on, by name. */
export function sentriesOf({ peers, self }: MessagingContext): RemotePeer[] {
  return [...peers.values()].filter(
    ({ status, duty, isSpokenFor, hears }) =>
      status === "up" && duty === "sentry" && !isSpokenFor && hears.has(self),
  );
}

/** Who gets the advertisements of a quiet node between its rounds: the sentries, and those that it has news for. */
export function listenersOf(context: MessagingContext): readonly RemotePeer[] {
  const { peers, self, now, listeners = [...peers.values()] } = context;
  context.listeners = listeners.filter(
    ({ status, duty, hears, toldUntil }) =>
      now < toldUntil || (status === "up" && (duty !== "quiet" || !hears.has(self))),
  );
  return context.listeners;
}

/** Rule 7. */
export function actorsOf({ peers }: MessagingContext): RemotePeer[] {
  return [...peers.values()].filter(
    ({ status, duty, advert }) => status === "up" && (duty !== "quiet" || !advert?.isBystander),
  );
}

/** In a large cluster, few others act on a loss as early as this node: the sentries do first, then those they tell. */
export function isOneOfFew(context: MessagingContext): boolean {
  const { config, isQuiet } = context;
  const others = actorsOf(context).filter(({ duty }) => isQuiet || duty !== "quiet");
  return config.hasSentries === true && others.length <= 2 * SENTRIES;
}

/** Rule 8. Many are sentries only in trouble, or beside an earlier release: then it would only add frames. */
export function sentriesToPace(context: MessagingContext): readonly RemotePeer[] {
  if (!context.config.hasSentries || context.isQuiet || context.firstUp() !== undefined) return [];
  const others = sentriesOf(context);
  return others.length <= SENTRIES ? others : [];
}

/** Rule 8: it speaks when the first node does. That adds frames: too many where all are sentries, or cannot follow. */
export function isFollower(context: MessagingContext): boolean {
  if (!context.config.hasSentries || context.isSlowed) return false;
  return context.isQuiet || sentriesOf(context).length <= SENTRIES;
}

/** Rule 9. */
export function isLastToJudge(context: MessagingContext, suspect: RemotePeer): boolean {
  if (context.isQuiet || suspect.duty !== "quiet") return false;
  const others = sentriesOf(context);
  return others.length > 0 && others.every(({ hears }) => !hears.has(suspect.name));
}

/** Rule 10. `lossAt`: when this node last gave one up. */
export function graceMs(context: MessagingContext, suspect: RemotePeer, lossAt: Instant): Millis {
  const { config, peers, intervalMs } = context;
  if (!config.hasSentries || config.waitsForHosts !== "all") return 0;
  const sinceMs = suspect.detector.suspectAt - lossAt;
  if (sinceMs <= 0 || sinceMs > NEWS_INTERVALS * intervalMs) return 0;
  return [...peers.values()].some(({ detector }) => detector.lastHeard > lossAt) ? intervalMs : 0;
}

/** By its own word. */
export function leads(name: string, advert: AdvertBody | undefined): boolean {
  return advert?.dc === name && advert.quorate;
}
