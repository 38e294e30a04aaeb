import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { AdvertBody } from "../../model/cluster/peer.ts";
import { AdvertReader } from "../../wire/advert-memory.ts";
import type { Heard } from "../../wire/message.ts";
import type { ChannelReceiver } from "../channel/channel-receiver.ts";
import type { ChannelSender } from "../channel/channel-sender.ts";
import { RttEstimator } from "../channel/rtt-estimator.ts";
import type { PeerDetector } from "../detector/peer-detector.ts";

/** The number of unanswered pings that are remembered. */
const MAX_PINGS = 32;

/** The number of samples for the minimum round trip; more than the outliers of two outages. */
const KEPT_ROUND_TRIPS = 10;

/**
 * `unknown`: no advertisement of this incarnation yet. `up`: alive. `down`: silent. `left`: said
 * goodbye, which holds for this incarnation. `stuck`: heard, but its main loop does not respond.
 */
export type PeerStatus = "unknown" | "up" | "down" | "left" | "stuck";

/** How long copies are sent after a start; longer than nodes take to hear each other. */
const MEETING_MS: Millis = 5_000;

/** The state of multicast delivery between this node and one peer. */
export interface GroupState {
  /** The pings received from the peer. */
  pings: Streak;
  /** The time of its last advertisement, or of our last ping to request one. */
  advertAt: Instant;
  /** Until then, the peer gets unicast copies while it does not hear this node. */
  meetsUntil: Instant;
}

/** A run of events at least one interval apart, and the time of the last. */
export interface Streak {
  readonly length: number;
  readonly at: Instant;
}

export const NO_STREAK: Streak = { length: 0, at: Number.NEGATIVE_INFINITY };

function newGroupState(now: Instant): GroupState {
  return { pings: NO_STREAK, advertAt: now, meetsUntil: now + MEETING_MS };
}

/** The result of a host probe. `no-daemon` overrides any other answer. */
export type HostAnswer = "runs" | "no-daemon";

/** One way to a peer: our address and its address of the same index. */
export interface PeerLink {
  readonly index: number;
  /** Undefined if the peer has no address on this link. */
  readonly address: string | undefined;
  readonly port: number;
  up: boolean;
  silentSince: Instant;
  /** The peer says that it hears us on this link. */
  hearsUs: boolean;
  /** When a frame was last sent while the peer was not heard. */
  soughtAt: Instant;
  /** A ping was answered since the link came up, so unicast works. */
  answers: boolean;
  /** The round trip of the last answered ping. */
  roundTripMs: Millis | undefined;
  /** The pongs received on this link since the peer's last multicast frame. */
  groupless: Streak;
  /** Until then, the peer gets unicast copies of multicast frames on this link. */
  copiesUntil: Instant;
  /** When this link was last pinged because it alone was silent. */
  askedAt: Instant;
}

export type PeerTimer = "judge" | "links" | "stuck" | "channel" | "acknowledge" | "measure";

/** Everything known of another node. Plain state: the rules are in the modules that work on it. */
export class RemotePeer {
  readonly name: string;
  readonly timers = new Timers<PeerTimer>();
  links: PeerLink[] = [];
  status: PeerStatus = "unknown";
  incarnation = 0;
  maxVersion = 0;
  detector: PeerDetector;
  rtt = new RttEstimator();
  advert: AdvertBody | undefined;
  /** The nodes that its last advertisement listed as heard. */
  hears: ReadonlySet<string> = new Set();
  /** The last advertisement's `heard` array, for comparison by identity. */
  heardList: readonly Heard[] | undefined;
  readonly reader = new AdvertReader();
  stuckSince: Instant | undefined;
  /** A stand-in heartbeat has arrived, so the daemon of this incarnation is dead. */
  hasStandIn = false;
  /** Rounds of pings sent since it became suspect; undefined if it is not. */
  probeRounds: number | undefined;
  nextProbeAt: Instant = 0;
  /** The result of the host probes since the peer became suspect. */
  hostAnswer: HostAnswer | undefined;
  /** The peers that requested a probe of this one, and when each request expires. */
  readonly watchers = new Map<string, Instant>();
  sender: ChannelSender | undefined;
  receiver: ChannelReceiver | undefined;
  /** Datagrams of `max-datagram` bytes are lost on the way to it. */
  dropsLarge = false;
  /** The link on which the last segment came: its acknowledgement goes back there. */
  segmentLink = 0;
  segmentSource = "";
  acknowledgedAt: Instant = Number.NEGATIVE_INFINITY;
  group: GroupState;
  /** Times the round trip was measured since it came up. */
  measurements = 0;
  /** The number of immediate repetitions after slow measurements. */
  repetitions = 0;
  readonly #pings = new Map<number, Instant>();
  #roundTrips: Millis[] = [];

  constructor(name: string, detector: PeerDetector) {
    this.name = name;
    this.detector = detector;
    this.group = newGroupState(detector.lastHeard);
  }

  /** Forgets what belonged to the previous incarnation. */
  restart(incarnation: number, detector: PeerDetector): void {
    this.incarnation = incarnation;
    this.status = "unknown";
    this.detector = detector;
    this.group = newGroupState(detector.lastHeard);
    this.rtt = new RttEstimator();
    this.#roundTrips = [];
    this.advert = undefined;
    this.hears = new Set();
    this.heardList = undefined;
    this.hasStandIn = false;
    this.receiver = undefined;
    for (const link of this.links) {
      link.hearsUs = false;
      link.groupless = NO_STREAK;
      link.copiesUntil = Number.NEGATIVE_INFINITY;
    }
    this.silence();
  }

  /** Clears the timers and state that only a live peer needs. */
  silence(): void {
    this.sender = undefined;
    this.stuckSince = undefined;
    this.clearSuspicion();
    this.watchers.clear();
    this.#pings.clear();
    for (const timer of ["judge", "links", "stuck", "channel", "acknowledge", "measure"] as const) {
      this.timers.clear(timer);
    }
  }

  clearSuspicion(): void {
    this.probeRounds = undefined;
    this.hostAnswer = undefined;
  }

  pinged(nonce: number, now: Instant): void {
    if (this.#pings.size >= MAX_PINGS) {
      const [oldest] = this.#pings.keys();
      this.#pings.delete(oldest!);
    }
    this.#pings.set(nonce, now);
  }

  /** Records a pong and returns its round trip; undefined for an unknown nonce. */
  ponged(nonce: number, now: Instant): Millis | undefined {
    const sentAt = this.#pings.get(nonce);
    if (sentAt === undefined) return undefined;
    this.#pings.delete(nonce);
    this.#roundTrips = [...this.#roundTrips.slice(1 - KEPT_ROUND_TRIPS), now - sentAt];
    return now - sentAt;
  }

  /** The shortest of the last pings' round trips; undefined before the first answer. */
  get roundTripMs(): Millis | undefined {
    return this.#roundTrips.length === 0 ? undefined : Math.min(...this.#roundTrips);
  }
}
