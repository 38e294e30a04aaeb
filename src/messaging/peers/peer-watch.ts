import type { Instant } from "../../core/units.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { ProbeAnswer, WireMessage } from "../../wire/message.ts";
import { suspectAfter } from "../detector/detector-timing.ts";
import type { Deadlines } from "../detector/peer-detector.ts";
import {
  endStall,
  isStalled,
  isWaitedFor,
  logSilentDaemon,
  probeHostIfDue,
  silenceLimitMs,
} from "./host-probes.ts";
import { NO_NONCE } from "./interim-frames.ts";
import type { MessagingContext } from "./messaging-context.ts";
import { askHelpers, tellWatchers } from "./probe-helpers.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";

/** More suspects than this share the pings that this many would get. */
const PROBED_AT_ONCE = 3;

/** The round trip is measured this often while all is well: the prober must know it beforehand. */
const MEASURE_EVERY_MS = 10_000;

/**
 * The first measurements come sooner, because address resolution (ARP, one second per attempt) distorts the
 * initial round trips.
 */
const MEASURE_SOON_MS = [1000, 2000];

/** How often a measurement that took longer than an interval is repeated at once. */
const REPETITIONS_MAX = 2;

type DownReason = (PeerEvent & { kind: "peer-down" })["reason"];

/** Heartbeats, suspicion, probing, death; and the state of each link. */
export class PeerWatch {
  readonly #context: MessagingContext;

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  /**
   * Records an authentic frame. Between advertisements the judge timer is left unchanged: if it fires early,
   * it is armed again.
   */
  heard(peer: RemotePeer, linkIndex: number, kind: WireMessage["kind"]): void {
    const { now } = this.#context;
    const isRegular = kind === "advert";
    const wasProbing = peer.probeRounds !== undefined;
    if (wasProbing) endStall(this.#context, peer);
    if (kind === "segment" || kind === "acknowledgement") peer.detector.heardMessage(now);
    else peer.detector.heard(now);
    peer.clearSuspicion();
    const link = peer.links[linkIndex];
    if (link !== undefined) this.#heardOn(peer, link);
    tellWatchers(this.#context, peer);
    if (isWatched(peer) && (isRegular || wasProbing)) {
      peer.nextProbeAt = peer.detector.suspectAt;
      peer.timers.set("judge", peer.nextProbeAt);
    }
    // Otherwise the timer would fire needlessly three times a second.
    if (isRegular) this.#armLinks(peer);
  }

  /** Called when the peer's interval has become shorter. */
  rearm(peer: RemotePeer): void {
    if (isWatched(peer)) this.#armJudge(peer);
  }

  /** The peer is up: watches it from now on. */
  begin(peer: RemotePeer): void {
    for (const link of peer.links) {
      link.answers = false;
      if (link.up) this.#emitLink(peer, link);
    }
    this.#armJudge(peer);
    this.#armLinks(peer);
    peer.measurements = 0;
    peer.repetitions = 0;
    this.measure(peer);
  }

  /** Declares the peer down. */
  down(peer: RemotePeer, reason: DownReason): void {
    const { now } = this.#context;
    const { name: node, incarnation } = peer;
    const lastHeard = peer.detector.lastHeard;
    for (const link of peer.links) {
      if (!link.up) continue;
      // A stuck or leaving peer is heard, so its links are not at fault.
      if (reason !== "stuck") link.up = false;
      this.#context.emit({ kind: "link", node, link: link.index, up: false, at: now });
    }
    peer.silence();
    peer.detector.resume();
    peer.status = reason === "left" ? "left" : reason === "stuck" ? "stuck" : "down";
    if (peer.status === "stuck") this.#armJudge(peer);
    this.#context.contentChanged = true;
    const crash = reason === "silent" && peer.hasStandIn ? { isCrashed: true as const } : {};
    this.#context.emit({
      kind: "peer-down",
      node,
      incarnation,
      reason,
      lastHeard,
      ...crash,
      at: now,
    });
  }

  /** The judge timer fired: probes a suspect, or declares it silent. */
  judge(peer: RemotePeer): void {
    const { now } = this.#context;
    const { deadAt, boundAt, timing } = this.#deadlines(peer);
    if (now >= deadAt) {
      this.#declareSilent(peer);
      return;
    }
    if (now >= peer.detector.suspectAt && now >= peer.nextProbeAt) {
      this.#probe(peer);
      const spacingMs = timing.probeSpacingMs * probeShare(this.#context);
      // Beyond the bound pings are rare: a stalled peer must answer them all when it runs again.
      peer.nextProbeAt = now + (now < boundAt ? spacingMs : peer.detector.intervalMs);
    }
    this.#armJudge(peer);
  }

  /**
   * Declares links down that were silent beyond the bound. They are pinged first, since only multicast may
   * have failed. If all links are silent, `judge` sends the pings.
   */
  checkLinks(peer: RemotePeer): void {
    const { now } = this.#context;
    const bound = silenceLimitMs(this.#context, peer);
    for (const link of peer.links) {
      if (!link.up) continue;
      if (now < link.silentSince + bound) {
        if (now < askAt(peer, link)) continue;
        link.askedAt = now;
        if (now < peer.detector.suspectAt) this.#context.pingOn(peer, link);
        continue;
      }
      link.up = false;
      this.#context.contentChanged = true;
      this.#emitLink(peer, link);
    }
    this.#armLinks(peer);
  }

  /** Pings the peer to learn the round-trip time, and again later. */
  measure(peer: RemotePeer): void {
    this.#context.ping(peer);
    const pause = MEASURE_SOON_MS[peer.measurements++] ?? MEASURE_EVERY_MS;
    peer.timers.set("measure", this.#context.now + pause);
  }

  /** A ping was answered on that link. */
  answered(peer: RemotePeer, linkIndex: number, nonce: number): void {
    if (nonce === NO_NONCE) this.#onStandIn(peer);
    const roundTripMs = peer.ponged(nonce, this.#context.now);
    if (roundTripMs === undefined) return;
    const link = peer.links[linkIndex];
    if (link !== undefined) {
      link.answers = true;
      link.roundTripMs = roundTripMs;
    }
    if (roundTripMs <= peer.detector.intervalMs) return;
    if (peer.repetitions++ < REPETITIONS_MAX) this.#context.ping(peer);
  }

  /** Handles a stand-in heartbeat. From a busy machine it may arrive after the peer was declared down. */
  #onStandIn(peer: RemotePeer): void {
    if (peer.hasStandIn) return;
    peer.hasStandIn = true;
    if (peer.status === "down") this.down(peer, "silent");
  }

  /** Subtracts a time in which this node did not run from all silences. A pause restarts the listening. */
  excuse(ms: number, isPause: boolean): void {
    const { now } = this.#context;
    for (const peer of this.#context.peers.values()) {
      if (isPause) peer.detector.relisten(now, ms);
      else peer.detector.excuse(now, ms);
      for (const link of peer.links) {
        link.silentSince = isPause ? now : Math.min(now, link.silentSince + ms);
      }
      if (peer.probeRounds !== undefined) this.#armJudge(peer);
      else if (isWatched(peer)) peer.timers.set("judge", peer.detector.suspectAt);
    }
  }

  /** A helper has heard `target`. */
  helped(answer: ProbeAnswer): void {
    const target = this.#context.peers.get(answer.target);
    if (target?.status !== "up") return;
    target.detector.heardByOther(this.#context.now - answer.ageMs);
    this.#armJudge(target);
  }

  #declareSilent(peer: RemotePeer): void {
    // The links of a stuck peer were already reported as down.
    if (peer.status === "stuck") for (const link of peer.links) link.up = false;
    const hasHost = isStalled(peer);
    this.down(peer, "silent");
    if (hasHost) logSilentDaemon(this.#context, peer);
  }

  #deadlines(peer: RemotePeer): Deadlines {
    const { now } = this.#context;
    const stallLimitMs = isWaitedFor(this.#context, peer)
      ? silenceLimitMs(this.#context, peer)
      : undefined;
    return peer.detector.deadlines(now, this.#context.surroundings(peer), stallLimitMs);
  }

  #probe(peer: RemotePeer): void {
    const round = peer.probeRounds ?? 0;
    peer.probeRounds = round + 1;
    this.#context.ping(peer);
    askHelpers(this.#context, peer, round);
    // A host probe takes two sockets, which is too costly when overload silences many peers.
    if (probeShare(this.#context) === 1) probeHostIfDue(this.#context, peer, round);
  }

  #heardOn(peer: RemotePeer, link: PeerLink): void {
    link.silentSince = this.#context.now;
    if (link.up) return;
    link.up = true;
    link.answers = false;
    this.#context.contentChanged = true;
    if (peer.status !== "up") return;
    this.#context.ping(peer);
    this.#emitLink(peer, link);
    this.#armLinks(peer);
  }

  #emitLink(peer: RemotePeer, { index, up }: PeerLink): void {
    this.#context.emit({ kind: "link", node: peer.name, link: index, up, at: this.#context.now });
  }

  #armJudge(peer: RemotePeer): void {
    const { now } = this.#context;
    const { suspectAt } = peer.detector;
    const { deadAt } = this.#deadlines(peer);
    const probeAt =
      peer.probeRounds === undefined ? suspectAt : Math.max(suspectAt, peer.nextProbeAt);
    peer.nextProbeAt = probeAt;
    peer.timers.set("judge", Math.min(probeAt, Math.max(now, deadAt)));
  }

  #armLinks(peer: RemotePeer): void {
    const bound = silenceLimitMs(this.#context, peer);
    let earliest: Instant = Number.POSITIVE_INFINITY;
    for (const link of peer.links) {
      if (link.up) earliest = Math.min(earliest, link.silentSince + bound, askAt(peer, link));
    }
    if (Number.isFinite(earliest)) peer.timers.set("links", earliest);
    else peer.timers.clear("links");
  }
}

/** When to ping a silent link; never if it is the only one. */
function askAt({ links, detector }: RemotePeer, { silentSince, askedAt }: PeerLink): Instant {
  if (links.length === 1) return Number.POSITIVE_INFINITY;
  return Math.max(silentSince, askedAt) + suspectAfter(detector.intervalMs);
}

function isWatched(peer: RemotePeer): boolean {
  return peer.status === "up" || peer.status === "stuck";
}

/** The factor by which each suspect is pinged less often than a single one would be. */
function probeShare({ peers }: MessagingContext): number {
  const suspects = [...peers.values()].filter(({ probeRounds }) => probeRounds !== undefined);
  return Math.max(1, suspects.length / PROBED_AT_ONCE);
}
