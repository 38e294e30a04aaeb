import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { multicastMissedWords } from "../../model/text/multicast-words.ts";
import { suspectAfter } from "../detector/detector-timing.ts";
import { continuesStreak, MISSING, PINGS } from "./group-fallback.ts";
import type { MessagingContext } from "./messaging-context.ts";
import { NO_STREAK, type PeerLink, type RemotePeer, type Streak } from "./remote-peer.ts";

/**
 * Handles multicast that does not reach every node. Without an IGMP querier, a snooping switch forgets group
 * members after some minutes (RFC 4541 §2.1.1). A firewall, or a port that moved into a bridge, has the same
 * effect on one node. Unicast still works, so peers look alive but their advertisements and goodbyes are
 * lost.
 *
 * 1. A node that misses a peer's advertisements pings it, and gets one in reply. `PeerWatch` does so if
 *    nothing arrives, and this class if other frames do.
 * 2. A node that has pinged repeatedly gets unicast copies of changed advertisements.
 * 3. Pings alone prove nothing, because a busy machine advertises late. But a peer that answers a ping also
 *    sends any due advertisement. So multicast counts as broken only after several answers without any
 *    multicast frame. The node then rejoins the group, which updates the switch, and signals the fault in its
 *    pings. The peer logs it, and sends unicast copies of all multicast frames for a while.
 * 4. After either node starts, the peer gets copies until it reports hearing this node, since it cannot know
 *    whom to ping.
 * 5. Unknown and down peers are pinged at their own addresses.
 */

/** How long copies are sent before multicast is tested again. */
const COPIES_MS: Millis = 30_000;

/** A switch acts on the first membership report, so frequent joins would not help. */
const JOIN_EVERY_MS: Millis = 10_000;

/** Pings of one silence follow each other closely: they count as one. */
function extendStreak(row: Streak, now: Instant, intervalMs: Millis): Streak {
  return now < row.at + intervalMs ? row : { length: row.length + 1, at: now };
}

export class GroupReach {
  readonly #context: MessagingContext;
  #joinedAt = Number.NEGATIVE_INFINITY;

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  /** Handles any frame from the peer, and pings it if its advertisement is overdue. */
  heard(peer: RemotePeer, link: PeerLink | undefined, isAdvert: boolean, isByGroup: boolean): void {
    const { now, config } = this.#context;
    const { group, detector } = peer;
    if (isByGroup && link !== undefined) link.groupless = NO_STREAK;
    if (isAdvert) group.advertAt = now;
    if (config.transport !== "multicast" || peer.status !== "up") return;
    if (now < group.advertAt + suspectAfter(detector.intervalMs)) return;
    group.advertAt = now;
    this.#context.ping(peer);
  }

  /** Handles a ping. Returns true if the peer may have missed our last advertisement. */
  pinged(peer: RemotePeer, link: number, number: number): boolean {
    const { now, config } = this.#context;
    if (config.transport !== "multicast") return false;
    const { group } = peer;
    const { intervalMs } = peer.detector;
    const isInTime = continuesStreak(group.pings.at, now, intervalMs);
    group.pings = extendStreak(isInTime ? group.pings : NO_STREAK, now, intervalMs);
    if (number >= MISSING) this.#copy(peer, link);
    return group.pings.length > 1 || peer.links.every(({ hearsUs }) => !hearsUs);
  }

  #copy({ name, links }: RemotePeer, index: number): void {
    const { now, config } = this.#context;
    const link = links[index];
    if (link === undefined || now < link.copiesUntil) return;
    link.copiesUntil = now + COPIES_MS;
    const group = links.length > 1 ? `${config.group} on link ${index}` : config.group;
    const fields = { node: name, group };
    this.#context.emit(note("warn", "group-missed", multicastMissedWords([name], group), fields));
  }

  /** The peer answered a ping on that link. */
  answered(peer: RemotePeer, link: PeerLink | undefined): void {
    const { now, config } = this.#context;
    if (config.transport !== "multicast" || peer.status !== "up" || link === undefined) return;
    link.groupless = extendStreak(link.groupless, now, peer.detector.intervalMs);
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
