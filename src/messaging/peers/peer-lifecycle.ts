import { equalsIgnoringHints, servesSame } from "../../model/cluster/peer.ts";
import type { Advert } from "../../wire/message.ts";
import { PeerDetector } from "../detector/peer-detector.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerChannels } from "./peer-channels.ts";
import type { PeerWatch } from "./peer-watch.ts";
import { NO_STREAK, RemotePeer } from "./remote-peer.ts";

/** Updates the status of peers from their advertisements and from the definition. */
export class PeerLifecycle {
  readonly #context: MessagingContext;
  readonly #watch: PeerWatch;
  readonly #channels: PeerChannels;
  /** Nodes that were removed from the definition. If they are added again, their streams continue. */
  readonly #former = new Map<string, Pick<RemotePeer, "incarnation" | "receiver">>();

  constructor(context: MessagingContext, watch: PeerWatch, channels: PeerChannels) {
    this.#context = context;
    this.#watch = watch;
    this.#channels = channels;
  }

  /** Adds, removes and readdresses peers as the configuration in the context says. */
  configure(): void {
    const { config, peers, self } = this.#context;
    this.#context.ownLinks = config.nodes.find(({ name }) => name === self)?.addresses.length ?? 0;
    this.#context.contentChanged = true;
    this.#removePeers(new Set(config.nodes.map(({ name }) => name)));
    const before = new Map(peers);
    peers.clear();
    const others = config.nodes.filter(({ name }) => name !== self);
    for (const node of others.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const peer = before.get(node.name) ?? new RemotePeer(node.name, this.#newDetector());
      peers.set(node.name, peer);
      this.#setAddresses(peer, node.addresses);
    }
    this.#context.deadlines.watch([...peers.values()]);
  }

  /** A frame of that incarnation arrived: if it is a new one, the old one is over. */
  incarnation(peer: RemotePeer, incarnation: number): void {
    if (incarnation === peer.incarnation) return;
    if (peer.status === "up") this.#watch.down(peer, "restarted");
    peer.restart(incarnation, this.#newDetector());
    const former = this.#former.get(peer.name);
    this.#former.delete(peer.name);
    if (former?.incarnation === incarnation) peer.receiver = former.receiver;
  }

  #newDetector(): PeerDetector {
    return new PeerDetector(this.#context.now, this.#context.config.advertIntervalMs);
  }

  /** Handles an advertisement of the peer's current incarnation. */
  advert(peer: RemotePeer, advert: Advert): void {
    const { now, self, config } = this.#context;
    const { detector } = peer;
    const formerMs = detector.intervalMs;
    const intervalMs = Math.max(config.advertIntervalMs, advert.intervalMs);
    if (intervalMs !== formerMs) detector.changeInterval(intervalMs, advert.sequence);
    if (!detector.advert(now, advert.sequence)) return;
    if (intervalMs < formerMs) this.#watch.rearm(peer);
    if (advert.leaving) {
      this.#goodbye(peer);
      return;
    }
    if (this.#isAsBefore(peer, advert)) return;
    peer.heardList = advert.heard;
    const mask = advert.heard.find(({ node }) => node === self)?.links ?? 0;
    for (const link of peer.links) link.hearsUs = (mask & (1 << link.index)) !== 0;
    this.#noteStuck(peer, advert.stuck);
    if (peer.status !== "up") {
      if (peer.status !== "stuck" || !advert.stuck) this.#up(peer, advert);
      return;
    }
    const hears = hearsOf(advert);
    if (hears.includes(self) && !peer.hears.has(self)) this.#channels.resume(peer);
    const before = peer.advert!;
    const isSame = equalsIgnoringHints(before, advert.body) && servesSame(before, advert.body);
    if (isSame && isSameSet(peer.hears, hears)) {
      peer.advert = advert.body;
      return;
    }
    this.#emitAdvert(peer, advert, hears);
  }

  /** Whether a live peer's advertisement is unchanged; `AdvertReader` then returns the same objects. */
  #isAsBefore(peer: RemotePeer, advert: Advert): boolean {
    return (
      peer.status === "up" &&
      peer.advert === advert.body &&
      peer.heardList === advert.heard &&
      advert.stuck === (peer.stuckSince !== undefined)
    );
  }

  #up(peer: RemotePeer, advert: Advert): void {
    const { now: at } = this.#context;
    const { body, heard } = advert;
    const { name: node, incarnation } = peer;
    peer.status = "up";
    peer.advert = body;
    peer.hears = new Set();
    this.#context.contentChanged = true;
    this.#context.emit({ kind: "peer-up", node, incarnation, advert: body, at });
    this.#watch.begin(peer);
    this.#channels.begin(peer);
    if (heard.length > 0) this.#emitAdvert(peer, advert, hearsOf(advert));
  }

  #emitAdvert(peer: RemotePeer, { body: advert }: Advert, hears: readonly string[]): void {
    peer.advert = advert;
    peer.hears = new Set(hears);
    const { name: node, incarnation } = peer;
    this.#context.emit({
      kind: "peer-advert",
      node,
      incarnation,
      advert,
      hears,
      at: this.#context.now,
    });
  }

  #goodbye(peer: RemotePeer): void {
    if (peer.status === "up" || peer.status === "stuck") this.#watch.down(peer, "left");
    peer.status = "left";
  }

  #noteStuck(peer: RemotePeer, isStuck: boolean): void {
    const { now, config } = this.#context;
    if (!isStuck) {
      peer.stuckSince = undefined;
      peer.timers.clear("stuck");
    } else if (peer.stuckSince === undefined) {
      // The peer has already been stuck for its own `stuckAfterMs`; ours is added to that.
      peer.stuckSince = now;
      peer.timers.set("stuck", now + config.stuckAfterMs);
    }
  }

  /** A peer that the definition no longer names has left the cluster, however alive it is. */
  #removePeers(names: ReadonlySet<string>): void {
    for (const peer of this.#context.peers.values()) {
      if (names.has(peer.name)) continue;
      if (peer.status === "up") this.#watch.down(peer, "left");
      this.#channels.forget(peer);
      this.#former.set(peer.name, peer);
    }
  }

  #setAddresses(peer: RemotePeer, addresses: readonly string[]): void {
    const links = Array.from({ length: this.#context.ownLinks }, (_, index) => {
      const address = addresses[index];
      const before = peer.links[index];
      return {
        index,
        address,
        port: this.#context.config.port + index,
        up: before?.up ?? false,
        silentSince: before?.silentSince ?? this.#context.now,
        hearsUs: before?.hearsUs ?? false,
        soughtAt: before?.soughtAt ?? Number.NEGATIVE_INFINITY,
        answers: before?.answers === true && before.address === address,
        roundTripMs: before?.address === address ? before?.roundTripMs : undefined,
        groupless: before?.groupless ?? NO_STREAK,
        copiesUntil: before?.copiesUntil ?? Number.NEGATIVE_INFINITY,
        askedAt: before?.askedAt ?? Number.NEGATIVE_INFINITY,
      };
    });
    peer.links = links;
    // Forces the next advertisement to update `hearsUs` on the new links.
    peer.heardList = undefined;
  }
}

function hearsOf({ heard }: Advert): string[] {
  return heard.map(({ node }) => node).sort();
}

function isSameSet(a: ReadonlySet<string>, b: readonly string[]): boolean {
  return a.size === b.length && b.every((item) => a.has(item));
}
