import { note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import { groupMissed } from "../model/group-words.ts";
import { suspectAfter } from "./detector-timing.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";

/**
 * Multicast that some do not get.
 *
 * A switch that snoops IGMP sends a group only to ports that asked for it, and forgets who did after
 * minutes where no querier asks again (RFC 4541 §2.1.1); a firewall, or a port that has moved into a
 * bridge, does the same to one node. What goes to single addresses still arrives: so the peers look
 * alive, and yet nobody learns any more whom they hear, or that they leave.
 * 1. A node that misses the advertisements of a peer pings it, and gets one in reply: `PeerWatch` where
 *    nothing is heard, this here where only other frames are.
 * 2. A node that has just pinged again gets a copy of what is new.
 * 3. On a busy machine advertisements are late, and pings many. But whoever answers a ping also sends what is due
 *    to the group: only where several pings were answered and nothing at all came by the group, it is missed.
 *    Then that node joins the group anew, which tells the switch, and says so in its pings. It gets copies of all
 *    that goes to the group for a while, and a note is logged.
 * 4. After a start, of this node or of the peer, who does not say yet that it hears us gets copies at
 *    once: it could not know whom to ask.
 * 5. Who was never heard, or is not any more, is looked for at its own address.
 */

/** So many pings in a row show that the group is missed. */
const PINGS = 6;
const ROW_INTERVALS = 3;

/**
 * Pings are numbered from here on by whoever misses the group, from the other on by whoever does not. Earlier releases
 * number theirs from 0, and answer any number with the same.
 */
const MISSING = 2 ** 41;
const NOT_MISSING = 2 ** 40;

/** Then it is seen anew whether the group reaches it. */
const COPIES_MS: Millis = 30_000;

/** After a start: longer than nodes take to hear each other. */
const MEETING_MS: Millis = 5_000;

/** A switch that forgot the group takes up a report at once; more of them would not help. */
const JOIN_EVERY_MS: Millis = 10_000;

/** What the group of this node does for one peer, and its group for us. */
export interface GroupState {
  /** Pings of the peer. */
  pings: Row;
  /** Its last advertisement, or our last ping for want of one. */
  advertAt: Instant;
  /** It gets copies of what goes to the group until then, as long as it does not hear us. */
  meetsUntil: Instant;
}

/** So many, an interval or more apart. */
export interface Row {
  readonly length: number;
  readonly at: Instant;
}

export const NONE: Row = { length: 0, at: Number.NEGATIVE_INFINITY };

export function newGroupState(now: Instant): GroupState {
  return { pings: NONE, advertAt: now, meetsUntil: now + MEETING_MS };
}

/** Pings of one silence follow each other closely: they count as one. */
function oneMore(row: Row, now: Instant, intervalMs: Millis): Row {
  return now < row.at + intervalMs ? row : { length: row.length + 1, at: now };
}

/**
 * Whether what goes to the group on that link is to be sent to the address of a peer as well. `isNews`: it says
 * something new.
 */
export function needsCopies(
  peer: RemotePeer,
  link: PeerLink,
  now: Instant,
  isNews: boolean,
): boolean {
  const { group, links, detector } = peer;
  if (now < link.copiesUntil) return true;
  const { length, at } = group.pings;
  if (isNews && length > 1 && isInRow(at, now, detector.intervalMs)) return true;
  return now < group.meetsUntil && links.every(({ hearsUs }) => !hearsUs);
}

/** The number of a ping on that link, which tells the peer whether its group reaches us there. */
export function pingNumber({ groupless }: PeerLink, count: number): number {
  return count + (groupless.length >= PINGS - 1 ? MISSING : NOT_MISSING);
}

function isInRow(before: Instant, now: Instant, intervalMs: Millis): boolean {
  return now - before <= ROW_INTERVALS * intervalMs;
}

export class GroupReach {
  readonly #context: MessagingContext;
  #joinedAt = Number.NEGATIVE_INFINITY;

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  /** A frame of the peer arrived: an advertisement, or something else while these may be missing. */
  heard(peer: RemotePeer, link: PeerLink | undefined, isAdvert: boolean, isByGroup: boolean): void {
    const { now, config } = this.#context;
    const { group, detector } = peer;
    if (isByGroup && link !== undefined) link.groupless = NONE;
    if (isAdvert) group.advertAt = now;
    if (config.transport !== "multicast" || peer.status !== "up") return;
    if (now < group.advertAt + suspectAfter(detector.intervalMs)) return;
    group.advertAt = now;
    this.#context.ping(peer);
  }

  /** The peer pings us on that link, with that number. True: it may have missed our last advertisement. */
  pinged(peer: RemotePeer, link: number, number: number): boolean {
    const { now, config } = this.#context;
    if (config.transport !== "multicast") return false;
    const { group } = peer;
    const { intervalMs } = peer.detector;
    const isInTime = isInRow(group.pings.at, now, intervalMs);
    group.pings = oneMore(isInTime ? group.pings : NONE, now, intervalMs);
    const isOlder = number < NOT_MISSING;
    if (isOlder ? group.pings.length >= PINGS : number >= MISSING) this.#copy(peer, link);
    return group.pings.length > 1 || peer.links.every(({ hearsUs }) => !hearsUs);
  }

  #copy({ name, links }: RemotePeer, index: number): void {
    const { now, config } = this.#context;
    const link = links[index];
    if (link === undefined || now < link.copiesUntil) return;
    link.copiesUntil = now + COPIES_MS;
    const group = links.length > 1 ? `${config.group} on link ${index}` : config.group;
    const fields = { node: name, group };
    this.#context.emit(note("warn", "group-missed", groupMissed([name], group), fields));
  }

  /** The peer answered a ping on that link. */
  answered(peer: RemotePeer, link: PeerLink | undefined): void {
    const { now, config } = this.#context;
    if (config.transport !== "multicast" || peer.status !== "up" || link === undefined) return;
    link.groupless = oneMore(link.groupless, now, peer.detector.intervalMs);
    if (link.groupless.length < PINGS || now - this.#joinedAt < JOIN_EVERY_MS) return;
    this.#joinedAt = now;
    this.#context.emit({ kind: "join-group" });
  }

  /** Pings the peers that are not heard. */
  seek(): void {
    if (this.#context.config.transport !== "multicast") return;
    for (const peer of this.#context.peers.values()) {
      if (peer.status === "unknown" || peer.status === "down") this.#context.ping(peer);
    }
  }
}
