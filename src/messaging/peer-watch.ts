import type { Instant, Millis } from "../core/units.ts";
import type { PeerEvent } from "../model/peer.ts";
import type { ProbeAnswer, WireMessage } from "../wire/message.ts";
import { isShortTrip, suspectAfter } from "./detector-timing.ts";
import {
  endStall,
  isStalled,
  isWaitedFor,
  knockIfDue,
  silenceLimitMs,
  tellSilentDaemon,
} from "./host-knocks.ts";
import { NO_NONCE } from "./interim-frames.ts";
import { awaitsWordUntil, followLookouts, isGivenUp, isLossy, isVouchedFor } from "./lookouts.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { Deadlines } from "./peer-detector.ts";
import { askHelpers, tellWatchers } from "./probe-helpers.ts";
import { areManyLate, isConfirmed, isHurried, probeShare, untilNextProbe } from "./probe-pace.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";
import { graceMs, NEWS_INTERVALS, roundMs } from "./sentries.ts";
import { Stragglers } from "./stragglers.ts";

/** A node that is no lookout of a suspect sends one ping where they send so many, unless the link is lossy. */
const STANDBY_SPACINGS = 4;

/** A quiet node sends one ping in so many to a sentry that no other vouches for: all of them may be asking it. */
const UNVOUCHED_SPACINGS = 2;

/** More peers than this share the measurements that so many get. */
const MEASURED_PEERS = 8;

/** The round trip is measured this often while all is well: the prober must know it beforehand. */
const MEASURE_EVERY_MS = 10_000;

/**
 * At first sooner: while the kernel resolves the address anew (ARP, a second per try), pings wait
 * for it, and their round trips say nothing.
 */
const MEASURE_SOON_MS = [1000, 2000];

/** … and one that took longer than an interval is repeated at once, so often. */
const REPETITIONS_MAX = 2;

type DownReason = (PeerEvent & { kind: "peer-down" })["reason"];

/** Heartbeats, suspicion, probing, death; and the state of each link. */
export class PeerWatch {
  readonly #context: MessagingContext;
  readonly #stragglers: Stragglers;
  #lossAt: Instant = Number.NEGATIVE_INFINITY;

  constructor(context: MessagingContext) {
    this.#context = context;
    this.#stragglers = new Stragglers(context);
  }

  /**
   * An authentic frame of the peer arrived on that link. Between two advertisements the judge's timer may stand as
   * it is: if it fires early, it is armed again.
   */
  heard(peer: RemotePeer, linkIndex: number, kind: WireMessage["kind"]): void {
    const { now } = this.#context;
    const isRegular = kind === "advert";
    const wasProbing = peer.probeRounds !== undefined;
    if (wasProbing) endStall(this.#context, peer);
    this.#stragglers.heard(peer);
    if (kind === "segment" || kind === "acknowledgement") peer.detector.heardMessage(now);
    else peer.detector.heard(now);
    peer.clearSuspicion();
    const link = peer.links[linkIndex];
    if (link !== undefined) this.#heardOn(peer, link);
    tellWatchers(this.#context, peer);
    if (wasProbing) this.#context.hearingChanged = true;
    if (isWatched(peer) && (isRegular || wasProbing)) {
      peer.nextProbeAt = peer.detector.suspectAt;
      peer.timers.set("judge", peer.nextProbeAt);
    }
    // Left where it is, the timer would wake us three times a second and find nothing.
    if (isRegular) this.#armLinks(peer);
    const straggler = this.#stragglers.find();
    if (straggler !== undefined) this.#armJudge(straggler);
  }

  /** Its interval has become shorter. */
  rearm(peer: RemotePeer): void {
    if (isWatched(peer)) this.#armJudge(peer);
  }

  /** The peer is up: watches it from now on. */
  begin(peer: RemotePeer): void {
    const { now, peers } = this.#context;
    peer.upAt = now;
    this.#context.hearingChanged = true;
    if (this.#context.isQuiet && peer.duty === "quiet") this.#tellForAWhile(peer);
    for (const link of peer.links) {
      link.answers = false;
      if (link.up) this.#emitLink(peer, link);
    }
    this.#armJudge(peer);
    this.#armLinks(peer);
    peer.measurements = 0;
    peer.repetitions = 0;
    if (peer.isMeasured) this.measure(peer);
    else {
      const rank = [...peers.values()].indexOf(peer);
      peer.timers.set("measure", now + MEASURE_EVERY_MS * (1 + rank / MEASURED_PEERS));
      peer.measurements = MEASURE_SOON_MS.length;
    }
  }

  /** The peer is covered from now on, or no more, and was alive at `since`. */
  cover(peer: RemotePeer, isCovered: boolean, since: Instant): void {
    const { now, intervalMs } = this.#context;
    peer.isCovered = isCovered;
    peer.intervalMs = intervalMs;
    peer.detector.pace(isCovered ? roundMs(this.#context) : intervalMs);
    if (!isCovered) peer.detector.heardAtLeast(since);
    peer.clearSuspicion();
    peer.group.advertAt = now;
    for (const link of peer.links) link.silentSince = Math.max(link.silentSince, since);
    peer.nextProbeAt = Math.max(now, peer.detector.suspectAt);
    peer.timers.set("judge", peer.nextProbeAt);
    this.#armLinks(peer);
  }

  #tellForAWhile(peer: RemotePeer): void {
    const { now, intervalMs } = this.#context;
    peer.toldUntil = now + (NEWS_INTERVALS - 1) * intervalMs;
  }

  /** The peer is not alive any more, for that reason. */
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
    // A sentry that has become deaf must not tell of its first loss as if that were the only one.
    if (!this.#context.config.hasSentries || probeShare(this.#context) === 1)
      this.#context.lostPeer = peer;
    this.#context.hearingChanged = true;
    this.#tellForAWhile(peer);
    const crash = reason === "silent" && peer.isSpokenFor ? { isCrashed: true as const } : {};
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

  /** The judge timer fired: suspects, probes or gives up the peer. */
  judge(peer: RemotePeer): void {
    const { now } = this.#context;
    const { suspectAt } = peer.detector;
    const { isQuiet } = this.#context;
    followLookouts(this.#context, peer);
    const { deadAt, boundAt, timing } = this.#deadlines(peer);
    if (now < boundAt && isVouchedFor(peer, now)) {
      const wordAt = isQuiet ? awaitsWordUntil(peer, now) : now;
      const until = now < deadAt ? deadAt : boundAt;
      if (now < wordAt) peer.timers.set("judge", wordAt);
      else this.#standBy(peer, until, timing.probeSpacingMs, STANDBY_SPACINGS);
      return;
    }
    if (now >= deadAt || (isQuiet && isGivenUp(peer))) {
      this.#giveUp(peer);
      return;
    }
    if (isQuiet && peer.duty === "sentry" && now >= suspectAt) {
      this.#standBy(peer, deadAt, timing.probeSpacingMs, UNVOUCHED_SPACINGS);
      return;
    }
    // Where many are late, pings would make them later. The time for probing is the longer by that.
    const usualAt = Math.min(suspectAt + timing.latenessMs, (suspectAt + deadAt) / 2);
    if (now < usualAt && areManyLate(this.#context) && !isHurried(this.#context, peer)) {
      peer.timers.set("judge", usualAt);
      return;
    }
    if (now >= suspectAt && now >= peer.nextProbeAt) {
      this.#probe(peer);
      // Beyond the bound pings are rare: it must answer them all when it runs again.
      const pauseMs = now < boundAt ? untilNextProbe(this.#context, peer, timing) : peer.intervalMs;
      peer.nextProbeAt = now + pauseMs;
    }
    this.#armJudge(peer);
  }

  /** Its lookouts probe it. This node asks now and then, since it may be the only one that misses it. */
  #standBy(peer: RemotePeer, until: Instant, probeSpacingMs: Millis, spacings: number): void {
    const { now } = this.#context;
    if (now >= peer.nextProbeAt) {
      const isUrgent = isLossy(peer, now);
      const hasWaited =
        peer.probeRounds !== undefined || now >= peer.detector.suspectAt + peer.intervalMs;
      if (isUrgent || hasWaited) this.#context.ping(peer);
      peer.probeRounds ??= 0;
      peer.nextProbeAt = now + probeSpacingMs * (isUrgent ? 1 : spacings);
    }
    peer.timers.set("judge", Math.min(peer.nextProbeAt, until));
  }

  /** That peer hears other nodes than before: it may have given up a suspect. */
  reported(lookout: RemotePeer): void {
    for (const peer of this.#context.peers.values()) {
      if (peer.lookouts === undefined || lookout.hears.has(peer.name)) continue;
      if (isHurried(this.#context, peer)) this.#hurry(peer);
      else if (peer.lookouts.includes(lookout)) this.judge(peer);
    }
  }

  #hurry(peer: RemotePeer): void {
    const pauseMs = untilNextProbe(this.#context, peer, this.#deadlines(peer).timing);
    peer.nextProbeAt = Math.min(peer.nextProbeAt, this.#context.now + pauseMs);
    this.judge(peer);
  }

  /**
   * The links timer fired: links that were silent past the bound are down. Before that they are asked for, since
   * it may be only the multicast group that does not pass there. Of a peer silent on all, `judge` does it.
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

  /** Pings the peer to learn the round-trip time, and again later: a covered peer only until that time is short. */
  measure(peer: RemotePeer): void {
    const isKnown =
      peer.links.every(({ answers }) => answers) &&
      isShortTrip(
        peer.roundTripMs ?? Number.POSITIVE_INFINITY,
        this.#context.config.advertIntervalMs,
      );
    if (!peer.isCovered || !isKnown) this.#context.ping(peer);
    const pause = MEASURE_SOON_MS[peer.measurements++] ?? MEASURE_EVERY_MS;
    const share = peer.links.some(({ up, answers }) => up && !answers)
      ? 1
      : Math.max(1, this.#context.peers.size / MEASURED_PEERS);
    peer.timers.set("measure", this.#context.now + pause * share);
  }

  /** A ping was answered on that link. */
  answered(peer: RemotePeer, linkIndex: number, nonce: number): void {
    if (nonce === NO_NONCE) this.#spokenFor(peer);
    const roundTripMs = peer.ponged(nonce, this.#context.now);
    if (roundTripMs === undefined) return;
    const link = peer.links[linkIndex];
    if (link !== undefined) link.answers = true;
    if (roundTripMs <= peer.detector.intervalMs) return;
    if (peer.repetitions++ < REPETITIONS_MAX) this.#context.ping(peer);
  }

  /** Its guardian says that its daemon is dead; on a busy machine when it has been missed already. */
  #spokenFor(peer: RemotePeer): void {
    if (peer.isSpokenFor) return;
    peer.isSpokenFor = true;
    this.#context.hearingChanged = true;
    if (peer.status === "down") this.down(peer, "silent");
  }

  /** Time in which we did not run is no silence of others. After a pause everybody is heard anew. */
  excuse(ms: number, isPause: boolean): void {
    const { now } = this.#context;
    for (const peer of this.#context.peers.values()) {
      if (peer.isCovered && !isPause) continue;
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

  #giveUp(peer: RemotePeer): void {
    if (peer.isCovered) this.#context.mustSpeak = true;
    // Of a stuck one the links were told to be down, and that it hangs is true no more.
    if (peer.status === "stuck") for (const link of peer.links) link.up = false;
    this.#lossAt = this.#context.now;
    const hasHost = isStalled(peer);
    this.down(peer, "silent");
    if (hasHost) tellSilentDaemon(this.#context, peer);
  }

  #deadlines(peer: RemotePeer): Deadlines {
    const { now } = this.#context;
    const surroundings = this.#context.surroundings(peer);
    const found = isConfirmed(this.#context, peer)
      ? peer.detector.deadlines(now, surroundings, true)
      : peer.detector.stragglerDeadlines(now, surroundings, this.#stragglers.patienceMs);
    const askedUntil = (peer.unvouchedAt ?? Number.NEGATIVE_INFINITY) + found.timing.probingMs;
    const gracedUntil = found.deadAt + graceMs(this.#context, peer, this.#lossAt);
    const patientUntil = isWaitedFor(this.#context, peer)
      ? found.boundAt - found.timing.boundMs + silenceLimitMs(this.#context, peer)
      : Math.min(found.boundAt, Math.max(gracedUntil, askedUntil));
    return { ...found, deadAt: Math.max(found.deadAt, patientUntil) };
  }

  #probe(peer: RemotePeer): void {
    const round = peer.probeRounds ?? 0;
    peer.probeRounds = round + 1;
    this.#context.ping(peer);
    askHelpers(this.#context, peer, round);
    // A knock takes two sockets: too much where many are silent because the machines can hardly follow.
    if (probeShare(this.#context) === 1) knockIfDue(this.#context, peer, round);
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

/** When a silent link is asked for; never if it is the only one. */
function askAt({ links, detector }: RemotePeer, { silentSince, askedAt }: PeerLink): Instant {
  if (links.length === 1) return Number.POSITIVE_INFINITY;
  return Math.max(silentSince, askedAt) + suspectAfter(detector.intervalMs);
}

function isWatched(peer: RemotePeer): boolean {
  return peer.status === "up" || peer.status === "stuck";
}
