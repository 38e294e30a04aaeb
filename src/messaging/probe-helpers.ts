import type { Millis } from "../core/units.ts";
import type { ProbeRequest } from "../wire/message.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** Peers asked for a suspect: enough that one broken path does not decide (SWIM §4.1 uses 3). */
const HELPERS = 3;

/** Rounds of pings after which others are asked, the first having had a chance to be answered. */
const ASK_AT = [1, 4];

/** Sentries ask once more when a dead node would have been given up: a quiet helper that hears it speaks up then. */
const SENTRIES_ASK_AT = [...ASK_AT, 8];

/** Asks others for a suspect, if it is the round for that. */
export function askHelpers(context: MessagingContext, suspect: RemotePeer, round: number): void {
  const { hasSentries } = context.config;
  if (context.isQuiet || !(hasSentries ? SENTRIES_ASK_AT : ASK_AT).includes(round)) return;
  const able = [...context.peers.values()].filter(
    (other) => other !== suspect && other.status === "up" && other.probeRounds === undefined,
  );
  for (const helper of hasSentries ? spread(able, context.self) : able.slice(0, HELPERS)) {
    const link = context.pickLink(helper, round);
    if (link === undefined) continue;
    context.transmit(link, { kind: "probe-request", to: helper.name, target: suspect.name });
  }
}

/** Neighbours by name tend to share a switch. So these are far apart, and others for each node that asks. */
function spread(peers: readonly RemotePeer[], self: string): RemotePeer[] {
  const step = Math.ceil(peers.length / HELPERS);
  const rank = peers.filter(({ name }) => name < self).length;
  const offset = Math.floor(((rank % HELPERS) + 0.5) * (step / HELPERS));
  return peers.filter((_, i) => i % step === offset);
}

/** Somebody does not hear `target`: says when we did, and asks it ourselves. */
export function helpProbing(
  context: MessagingContext,
  requester: RemotePeer,
  request: ProbeRequest,
): void {
  const { now } = context;
  const target = context.peers.get(request.target);
  if (target?.status !== "up" || target === requester) return;
  const boundMs = context.boundMs(target.intervalMs);
  const ageMs = now - target.detector.lastHeard;
  if (ageMs < target.intervalMs) answer(context, requester, target.name, ageMs);
  const { asks } = requester;
  const row =
    asks?.target === target.name && now < asks.at + boundMs ? asks : { length: 0, at: now };
  requester.asks = { target: target.name, length: row.length + 1, at: row.at };
  if (row.length >= ASK_AT.length && target.answeredAt > row.at) {
    context.mustSpeak = true;
    context.hearingChanged = true;
  }
  target.watchers.set(requester.name, now + boundMs);
  context.ping(target);
}

/** That peer was heard: tells those that have asked for it. */
export function tellWatchers(context: MessagingContext, peer: RemotePeer): void {
  if (peer.watchers.size === 0) return;
  for (const [name, until] of peer.watchers) {
    const requester = context.peers.get(name);
    if (requester !== undefined && context.now <= until) answer(context, requester, peer.name, 0);
  }
  peer.watchers.clear();
}

function answer(
  context: MessagingContext,
  requester: RemotePeer,
  target: string,
  ageMs: Millis,
): void {
  const link = context.pickLink(requester, 0);
  if (link === undefined) return;
  context.transmit(link, { kind: "probe-answer", to: requester.name, target, ageMs });
}
