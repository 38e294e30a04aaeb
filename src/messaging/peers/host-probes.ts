import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { HostAnswer, RemotePeer } from "./remote-peer.ts";

/*
 * Distinguishes a stalled daemon from a lost host. A kernel reports a closed port at once, even while the
 * daemon waits for a processor or a page. A cut cable or a machine without power gives no answer.
 *
 * 1. After the first unanswered ping, the suspect's host is probed at the daemon's port and at an unused one.
 * 2. If only the unused port is closed, the host runs and the daemon exists. The peer is then declared down
 *    at the bound, as in VRRP, or when its port closes: a stalled daemon may be killed, and its guardian then
 *    removes its addresses.
 * 3. Without an answer, as behind a firewall, nothing changes. Answers are not authenticated, so they never
 *    count as heartbeats, and the wait always ends.
 * 4. The other side may get no answers, and decide sooner. So a node does not wait if it could then release
 *    its resources too late (`MessagingConfig.waitsForHosts`).
 * 5. At short intervals a processor can pause for longer than the bound, so the wait has a minimum
 *    (`stallFloorMs`). That ends once another node has declared the suspect down: the two would count as a
 *    broken pair (`link-matrix.ts`), and the healthy one might be excluded.
 */

export interface HostProbeAnswered {
  readonly kind: "host-probe-answered";
  readonly node: string;
  readonly answer: HostAnswer;
}

/**
 * The first ping had a chance to be answered. The host is asked only once: Linux reports a closed port for six datagrams in a row, and
 * then one a second (net/ipv4/inetpeer.c, inet_peer_xrlim_allow).
 */
const HOST_PROBE_ROUND = 1;

/** The port of a stalled daemon is tried again before ordinary pings have used those six up. */
const AGAIN_ROUNDS = 3;

/** Rules 1 and 2. */
export function probeHostIfDue(
  context: MessagingContext,
  suspect: RemotePeer,
  round: number,
): void {
  const isFirst = round === HOST_PROBE_ROUND && !suspect.hasStandIn;
  if (!isFirst && !(round % AGAIN_ROUNDS === 0 && isWaitedFor(context, suspect))) return;
  const link = context.pickLink(suspect, 0);
  if (link !== undefined) context.probeHostOn(suspect, link, isFirst);
}

export function takeAnswer({ peers }: MessagingContext, { node, answer }: HostProbeAnswered): void {
  const peer = peers.get(node);
  if (peer?.probeRounds === undefined || peer.hostAnswer === "no-daemon") return;
  peer.hostAnswer = answer;
}

/** Rules 2 and 4. */
export function isWaitedFor(context: MessagingContext, suspect: RemotePeer): boolean {
  if (!isStalled(suspect)) return false;
  const { config, peers, self, now } = context;
  if (config.waitsForHosts !== "one") return config.waitsForHosts === "all";
  return [...peers.values()].every((peer) => peer === suspect || isInTouch(peer, self, now));
}

/** Rules 2 and 5: the silence after which that peer and its links are down. */
export function silenceLimitMs(context: MessagingContext, peer: RemotePeer): Millis {
  const boundMs = context.boundMs(peer.detector.intervalMs);
  const { stallFloorMs = 0 } = context.config;
  if (stallFloorMs <= boundMs || !isWaitedFor(context, peer)) return boundMs;
  const isDownElsewhere = [...context.peers.values()].some(
    (other) => other !== peer && other.status === "up" && !other.hears.has(peer.name),
  );
  return isDownElsewhere ? boundMs : stallFloorMs;
}

/** Called when a suspect is heard again. If only the host probe kept it up, logs that and resets its links. */
export function endStall(context: MessagingContext, peer: RemotePeer): void {
  if (!isWaitedFor(context, peer)) return;
  const { now } = context;
  if (now < peer.detector.deadlines(now, context.surroundings(peer)).deadAt) return;
  // Its frames on the other links are not read yet.
  for (const link of peer.links) if (link.up) link.silentSince = now;
  const ms = Math.round(now - peer.detector.lastHeard);
  const message = `${peer.name} was silent for ${ms} ms, and was waited for because its host answered`;
  context.emit(note("info", "peer-stalled", message, { node: peer.name, ms }));
}

/** Logs that a peer was declared down although its host answers. */
export function logSilentDaemon(context: MessagingContext, { name }: RemotePeer): void {
  const message =
    `${name} is silent though its host answers: its daemon hangs or gets no processor time; ` +
    `if the daemon is well, a firewall drops UDP port ${context.config.port}; ` +
    "if the host is off, a firewall between the nodes answers in its place, which slows takeovers";
  context.emit(note("warn", "host-answers", message, { node: name }));
}

export function isStalled({ hostAnswer, hasStandIn }: RemotePeer): boolean {
  return hostAnswer === "runs" && !hasStandIn;
}

function isInTouch({ status, detector, hears }: RemotePeer, self: string, now: Instant): boolean {
  return status === "up" && now < detector.suspectAt && hears.has(self);
}
