import type { Millis } from "../../core/units.ts";
import type { ProbeRequest } from "../../wire/message.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** The number of peers asked about a suspect, so that one broken path does not decide (SWIM §4.1 uses 3). */
const HELPERS = 3;

/** The ping rounds in which helpers are asked. Round 0 first gets a chance to be answered. */
const ASK_AT = [1, 4];

export function askHelpers(context: MessagingContext, suspect: RemotePeer, round: number): void {
  if (!ASK_AT.includes(round)) return;
  const able = [...context.peers.values()].filter(
    (other) => other !== suspect && other.status === "up" && other.probeRounds === undefined,
  );
  for (const helper of able.slice(0, HELPERS)) {
    const link = context.pickLink(helper, round);
    if (link === undefined) continue;
    context.transmit(link, { kind: "probe-request", to: helper.name, target: suspect.name });
  }
}

/** Answers a probe request if the target was heard recently, and pings the target. */
export function helpProbing(
  context: MessagingContext,
  requester: RemotePeer,
  request: ProbeRequest,
): void {
  const { now } = context;
  const target = context.peers.get(request.target);
  if (target?.status !== "up" || target === requester) return;
  const boundMs = context.boundMs(target.detector.intervalMs);
  const ageMs = now - target.detector.lastHeard;
  if (ageMs < target.detector.intervalMs) answer(context, requester, target.name, ageMs);
  target.watchers.set(requester.name, now + boundMs);
  context.ping(target);
}

/** Answers the pending probe requests for a peer that has just been heard. */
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
