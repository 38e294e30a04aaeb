import { earliest } from "../core/timers.ts";
import type { Instant, Millis } from "../core/units.ts";
import { NO_SHARE, type Share } from "../model/cluster/peer.ts";
import type { HeardPeer } from "./link-matrix.ts";

/** Whether the other nodes follow the rules for seats: all do, one does not, or some have never been heard. */
export type SeatSupport = "all" | "lacking" | "unknown";

/** The seats that the previous daemon held when it announced its restart, and how long they are kept. */
export interface InheritedSeats {
  readonly names: readonly string[];
  readonly until: Instant;
}

/** The time after a view has gained quorum, during which the hub may still exchange its members. */
export interface Settling {
  readonly endsAt: Instant;
  /** A node without a seat has had time to notice that it is waiting, and to report that it runs nothing. */
  readonly reportsBy: Instant;
}

/** Nodes that start together have met within this time, however short the advertisement interval is. */
const SETTLE_MIN_MS: Millis = 500;

/** A view settles one advertisement interval after the grace time, so that the hub's decision arrives first. */
const SETTLE_SHARE = 1.2;

/** Arrivals prolong the settling to at most this many times its length. */
const SETTLE_TIMES_MAX = 2;

/** An ordinary join takes less than this time, however long the advertisement interval is. */
const JOIN_MAX_MS: Millis = 1_000;

/**
 * Keeps newcomers from displacing the members of a quorate view.
 *
 * 1. A node becomes a *holder* when its view has settled, or when a holder admits it. A view has settled when it
 *    has quorum, and the hub has had time to judge the links of the last node that arrived. A holder advertises
 *    the *seats*: its members, and those whose daemons are restarting. It remains a holder for as long as the
 *    seats have quorum.
 * 2. A holder admits a node without a seat only if that node has two-way contact with every seat.
 * 3. Any other node accepts a holder only if that holder has given it a seat. So it cannot form a second quorum
 *    with a part of the view. A node that hears holders and has no seat is *waiting*.
 * 4. Without holders, a node joins a view if it has two-way contact with all members. If it lacks that, the hub
 *    decides who stays (`view-formation.ts`), and no member has a claim.
 * 5. After an announced restart, the new daemon inherits the seats. It keeps each of them until that member has
 *    joined, the time is up, or a holder has no seat for this node. Otherwise it could hear a waiting node first,
 *    and form a quorum with it.
 */
export class Seats {
  support: SeatSupport = "unknown";
  /** The members whose daemons are restarting. */
  reserved: ReadonlySet<string> = new Set();
  readonly #self: string;
  readonly #settleMs: Millis;
  readonly #joinMs: Millis;
  /** The nodes of the definition, sorted. A seat is advertised as the bit at its node's index. */
  #names: readonly string[] = [];
  readonly #decoded = new Map<string, ReadonlySet<string>>();
  /** Each node's last advertised share. The hub may have lost contact with the node that serves. */
  readonly #shares = new Map<string, Share>();
  /** Rule 5: the members of the previous daemon that have not joined this one yet. */
  readonly #inherited: Set<string>;
  readonly #inheritedUntil: Instant | undefined;
  #held: ReadonlySet<string> | undefined;
  #heldSince: Instant | undefined;
  #holdsAt: Instant | undefined;
  /** The latest time at which this node becomes a holder; undefined without quorum. */
  #settlesBy: Instant | undefined;
  #waitsAt: Instant | undefined;
  #isWaiting = false;

  constructor(self: string, graceMs: Millis, inherited?: InheritedSeats) {
    this.#self = self;
    this.#inherited = new Set(inherited?.names.filter((name) => name !== self));
    this.#inheritedUntil = inherited?.until;
    this.#settleMs = Math.max(SETTLE_MIN_MS, SETTLE_SHARE * graceMs);
    this.#joinMs = Math.min(JOIN_MAX_MS, Math.max(SETTLE_MIN_MS, graceMs));
  }

  define(names: readonly string[]): void {
    this.#names = [...names].sort();
    this.#decoded.clear();
  }

  get isHolder(): boolean {
    return this.#held !== undefined;
  }

  /** Empty unless this node is a holder. */
  get held(): readonly string[] {
    return [...(this.#held ?? [])];
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Undefined unless this node is a holder, or is going to be one. */
  get settling(): Settling | undefined {
    const endsAt = this.#holdsAt ?? this.#heldSince;
    return endsAt === undefined ? undefined : { endsAt, reportsBy: endsAt + 2 * this.#joinMs };
  }

  nextDeadline(): Instant | undefined {
    return earliest([
      this.#holdsAt,
      this.#isWaiting ? undefined : this.#waitsAt,
      this.#inherited.size > 0 ? this.#inheritedUntil : undefined,
    ]);
  }

  /** This node or a peer has begun to hear another node, whose links the hub has yet to judge. */
  noteArrival(now: Instant): void {
    if (this.#holdsAt !== undefined)
      this.#holdsAt = Math.min(this.#settlesBy!, now + this.#settleMs);
  }

  noteShare(name: string, share: Share | undefined): void {
    this.#shares.set(name, share ?? NO_SHARE);
  }

  /** The seats that a peer advertises; undefined unless it is a holder. */
  of({ advert: { seats } }: HeardPeer): ReadonlySet<string> | undefined {
    if (seats === undefined || this.support === "lacking") return undefined;
    let names = this.#decoded.get(seats);
    if (names === undefined) {
      const mask = BigInt(`0x${seats}`);
      names = new Set(this.#names.filter((_, index) => (mask >> BigInt(index)) & 1n));
      if (this.#decoded.size > this.#names.length) this.#decoded.clear();
      this.#decoded.set(seats, names);
    }
    return names;
  }

  /**
   * Whether this node is a holder, or a peer offers it a seat. The hub is chosen by this and not by `isHolder`.
   * Otherwise a hub that excludes itself would at once follow another, take the seat, and be the hub again.
   */
  isSeatedAmong(peers: readonly HeardPeer[]): boolean {
    return this.isHolder || peers.some((peer) => this.of(peer)?.has(this.#self));
  }

  /** The seats for this node's advertisement. */
  advertised(): string | undefined {
    const held = this.#held;
    if (held === undefined) return undefined;
    const bits = this.#names.map((name) => (held.has(name) ? "1" : "0"));
    return BigInt(`0b0${bits.reverse().join("")}`).toString(16);
  }

  /** Rule 5: gives up the inherited seats if they are outdated. To be called before each view is formed. */
  checkInherited(now: Instant, heard: Iterable<HeardPeer>): void {
    if (this.#inherited.size === 0) return;
    const isLeftOut = [...heard].some((peer) => this.of(peer)?.has(this.#self) === false);
    if (isLeftOut) this.#held = undefined;
    if (isLeftOut || now >= this.#inheritedUntil!) this.#inherited.clear();
  }

  /** The nodes that have a seat although they may not be members at present. */
  #kept(): ReadonlySet<string> {
    return this.#inherited.size === 0 ? this.reserved : this.#inherited.union(this.reserved);
  }

  /** Rules 2 to 4: the peers that may be members. `isMember` says which of them already are. */
  admit(peers: readonly HeardPeer[], isMember: (peer: HeardPeer) => boolean): readonly HeardPeer[] {
    if (this.#held !== undefined) return this.#withNewcomers(peers, isMember);
    const willing = peers.filter((peer) => this.of(peer)?.has(this.#self) ?? true);
    const offered = [...new Set(willing.flatMap((peer) => this.of(peer) ?? []))];
    if (offered.length > 0)
      return this.#withNewcomers(willing, ({ name }) => offered.some((seats) => seats.has(name)));
    return this.support === "lacking" ? willing : this.#withNewcomers(willing, isMember);
  }

  #withNewcomers(
    peers: readonly HeardPeer[],
    isInside: (peer: HeardPeer) => boolean,
  ): readonly HeardPeer[] {
    const kept = this.#kept();
    const hasSeat = (peer: HeardPeer): boolean => isInside(peer) || kept.has(peer.name);
    const admitted = peers.filter(hasSeat);
    if (admitted.length === peers.length) return peers;
    // A newcomer's contact with an absent member cannot be known.
    if ([...kept].some((name) => !admitted.some((peer) => peer.name === name))) return admitted;
    for (const peer of peers.filter((each) => !hasSeat(each))) {
      const reaches = (member: HeardPeer): boolean =>
        member.hears.has(peer.name) && peer.hears.has(member.name);
      if (admitted.every(reaches)) admitted.push(peer);
    }
    return peers.filter((peer) => admitted.includes(peer));
  }

  /** Rules 1 and 3. To be called with each view, and when the deadline has come. */
  update(
    now: Instant,
    members: readonly HeardPeer[],
    heard: Iterable<HeardPeer>,
    hasQuorum: (names: ReadonlySet<string>) => boolean,
  ): void {
    const seats = new Set([this.#self, ...members.map(({ name }) => name), ...this.#kept()]);
    const isQuorate = hasQuorum(seats);
    const longestMs = SETTLE_TIMES_MAX * this.#settleMs;
    this.#settlesBy = isQuorate ? (this.#settlesBy ?? now + longestMs) : undefined;
    const isSeated = this.#inherited.size > 0 || this.isSeatedAmong(members);
    for (const { name } of members) this.#inherited.delete(name);
    const isSettling = isQuorate && !isSeated && this.support === "all";
    this.#holdsAt = isSettling ? (this.#holdsAt ?? now + this.#settleMs) : undefined;
    const isDue = this.#holdsAt !== undefined && now >= this.#holdsAt;
    if (isDue) this.#holdsAt = undefined;
    const holds = isQuorate && (isSeated || isDue) && this.support !== "lacking";
    this.#held = holds ? seats : undefined;
    this.#heldSince = holds ? (this.#heldSince ?? now) : undefined;
    const offers = isQuorate ? [] : [...heard].flatMap((peer) => this.of(peer) ?? []);
    const isLeftOut = offers.length > 0 && !offers.some((names) => names.has(this.#self));
    this.#waitsAt = isLeftOut ? (this.#waitsAt ?? now + this.#joinMs) : undefined;
    this.#isWaiting = this.#waitsAt !== undefined && now >= this.#waitsAt;
  }

  /** Each node's claim to stay when the hub must exclude some. A newcomer's resources do not count. */
  claims(heard: Iterable<HeardPeer>): (name: string) => { hasSeat: boolean; share: Share } {
    const all = [...new Set([...heard].flatMap((peer) => this.of(peer) ?? []))];
    if (this.#held !== undefined) all.push(this.#held);
    return (name) => {
      const hasSeat = all.some((seats) => seats.has(name));
      const counts = this.support !== "lacking" && (hasSeat || all.length === 0);
      return { hasSeat, share: (counts && this.#shares.get(name)) || NO_SHARE };
    };
  }
}
