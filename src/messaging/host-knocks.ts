import { note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/*
 * Tells a daemon that stalls from a host that is gone. A kernel says at once that a port is closed, also while
 * the daemon waits for a processor or a page; a cable that is cut and a machine without power say nothing.
 *
 * 1. When its first ping is not answered, the suspect's host is knocked at: at the daemon's port and at an unused one.
 * 2. If only the unused one is closed, the host runs and the daemon exists. It is given up at the bound, as by VRRP,
 *    or when its port is found closed: what stalls may be killed, and its guardian then takes its addresses down.
 * 3. Without an answer, as behind a firewall, nothing changes. Nothing proves who has answered, so an answer never
 *    counts as a heartbeat, and the wait always ends.
 * 4. The other side may get no answers, and judge sooner. So a node does not wait where that could make it let go too
 *    late (`MessagingConfig.waitsForHosts`).
 * 5. At short intervals the bound is less than a processor may pause, so the wait has a floor (`stallFloorMs`).
 *    Not once another node has given the suspect up: the two would count as a broken pair (`link-matrix.ts`), and the
 *    healthy one might be left out.
 */

/** What a host says to a knock. `no-daemon` holds whatever else it says. */
export type HostAnswer = "runs" | "no-daemon";

/** A ping, to be sent so that a refusal is noticed. */
export interface Knock {
  readonly kind: "knock";
  readonly node: string;
  readonly link: number;
  readonly to: { readonly address: string; readonly port: number };
  readonly bytes: Uint8Array;
  /** A datagram to an unused port of that address follows. */
  readonly asksHost: boolean;
}

export interface KnockAnswered {
  readonly kind: "knock-answered";
  readonly node: string;
  readonly answer: HostAnswer;
}

/**
 * The first ping had a chance to be answered. The host is asked only once: Linux refuses six datagrams in a row, and
 * then one a second (net/ipv4/inetpeer.c, inet_peer_xrlim_allow).
 */
const KNOCK_ROUND = 1;

/** The port of a stalled daemon is tried again before ordinary pings have used those six up. */
const AGAIN_ROUNDS = 3;

/** Rules 1 and 2. */
export function knockIfDue(context: MessagingContext, suspect: RemotePeer, round: number): void {
  const isFirst = round === KNOCK_ROUND && !suspect.isSpokenFor;
  if (!isFirst && !(round % AGAIN_ROUNDS === 0 && isWaitedFor(context, suspect))) return;
  const link = context.pickLink(suspect, 0);
  if (link !== undefined) context.knockOn(suspect, link, isFirst);
}

export function takeAnswer({ peers }: MessagingContext, { node, answer }: KnockAnswered): void {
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
  const isGivenUp = [...context.peers.values()].some(
    (other) => other !== peer && other.status === "up" && !other.hears.has(peer.name),
  );
  return isGivenUp ? boundMs : stallFloorMs;
}

/** That peer is heard again. If only its host has saved it, that is logged, and its links start afresh. */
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

/** That peer has been given up though its host answers. */
export function tellSilentDaemon(context: MessagingContext, { name }: RemotePeer): void {
  const message =
    `${name} is silent though its host answers: its daemon hangs or gets no processor time; ` +
    `if the daemon is well, a firewall drops UDP port ${context.config.port}; ` +
    "if the host is off, a firewall between the nodes answers in its place, which slows takeovers";
  context.emit(note("warn", "host-answers", message, { node: name }));
}

export function isStalled({ hostAnswer, isSpokenFor }: RemotePeer): boolean {
  return hostAnswer === "runs" && !isSpokenFor;
}

function isInTouch({ status, detector, hears }: RemotePeer, self: string, now: Instant): boolean {
  return status === "up" && now < detector.suspectAt && hears.has(self);
}
