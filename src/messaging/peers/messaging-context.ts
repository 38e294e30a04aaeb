import type { Note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { MessagingConfig, PeerEvent } from "../../model/cluster/peer.ts";
import { type FrameSealer, negotiateVersion } from "../../wire/frame.ts";
import type { WireMessage } from "../../wire/message.ts";
import { encodeMessage, typeOf } from "../../wire/message-codec.ts";
import { DecayingPeak } from "../detector/decaying-peak.ts";
import { boundOf, skewOf } from "../detector/detector-timing.ts";
import type { Surroundings } from "../detector/peer-detector.ts";
import { needsCopies, pingNumber } from "./group-fallback.ts";
import { PeerDeadlines } from "./peer-deadlines.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";

/** An address and port of UDP. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** A datagram that arrived. */
export interface Datagram {
  readonly kind: "datagram";
  readonly link: number;
  readonly from: Endpoint;
  readonly bytes: Uint8Array;
  /** It came by the multicast group. */
  readonly isByGroup?: boolean;
}

/** A datagram to send. `group` means the multicast group of that link. */
export interface Transmit {
  readonly kind: "transmit";
  readonly link: number;
  readonly to: Endpoint | "group";
  readonly bytes: Uint8Array;
}

/** A ping, to be sent so that a refusal is noticed. */
export interface HostProbe {
  readonly kind: "host-probe";
  readonly node: string;
  readonly link: number;
  readonly to: { readonly address: string; readonly port: number };
  readonly bytes: Uint8Array;
  /** A datagram to an unused port of that address follows. */
  readonly asksHost: boolean;
}

/** Requests that the multicast group be joined again. */
export interface JoinGroup {
  readonly kind: "join-group";
}

/** The main loop is still stuck: the process must exit so that a new one can take over. */
export interface MainLoopTimeout {
  readonly kind: "main-loop-timeout";
}

export type MessagingOutput = Transmit | HostProbe | JoinGroup | MainLoopTimeout | PeerEvent | Note;

/** A frame heard on a link within this many intervals shows that the link works now. */
const FRESH_INTERVALS = 1.5;

/**
 * All unheard nodes together get one frame in this time. The kernel queues datagrams to an unresolved address
 * for three seconds (RFC 4861 §7.2.2; ARP likewise), and charges them to the socket's buffer (socket(7),
 * SO_SNDBUF). 270 frames fill it, and a link has only a few sockets.
 */
const SEEK_GAP_MS: Millis = 16;

/** Priority of a node before its first advertisement: VRRP's default (RFC 9568 §5.2.4). */
const DEFAULT_PRIORITY = 100;

/** The state that the parts of the messaging machine share: peers, configuration and outputs. */
export class MessagingContext {
  readonly self: string;
  readonly incarnation: number;
  readonly sealer: FrameSealer;
  /** Sorted by name. */
  readonly peers = new Map<string, RemotePeer>();
  readonly deadlines = new PeerDeadlines();
  readonly ownLateness = new DecayingPeak();
  config: MessagingConfig;
  now: Instant;
  ownLinks = 0;
  priority = DEFAULT_PRIORITY;
  /** True while the main loop does not respond. */
  isStuck = false;
  /** Set after a change of something that our advertisement contains. */
  contentChanged = false;
  #nonce = 0;
  #outputs: MessagingOutput[] = [];

  constructor(config: MessagingConfig, incarnation: number, sealer: FrameSealer, now: Instant) {
    this.config = config;
    this.self = config.self;
    this.incarnation = incarnation;
    this.sealer = sealer;
    this.now = now;
  }

  emit(output: MessagingOutput | undefined): void {
    if (output !== undefined) this.#outputs.push(output);
  }

  takeOutputs(): readonly MessagingOutput[] {
    const outputs = this.#outputs;
    this.#outputs = [];
    return outputs;
  }

  /** The first node by name that is alive as seen from here; undefined means this node itself. */
  firstUp(): string | undefined {
    for (const peer of this.peers.values()) {
      if (peer.name > this.self) return undefined;
      if (peer.status === "up") return peer.name;
    }
    return undefined;
  }

  /**
   * Sends to one peer, if it has an address on the link. Uses multicast until a ping has been answered: after
   * a cable is repaired, address resolution delays unicast by up to a second (ARP, RFC 4861 §7.2.2).
   */
  transmit(link: PeerLink, message: WireMessage): void {
    const { address, port, index } = link;
    if (address === undefined) return;
    const isPing = message.kind === "ping" || message.kind === "pong";
    const byGroup = this.config.transport === "multicast" && !link.answers && !isPing;
    const to = byGroup ? "group" : { address, port };
    this.emit({ kind: "transmit", link: index, to, bytes: this.#seal(message) });
  }

  /** Sends to an address that belongs to no peer. */
  transmitTo(link: number, to: Endpoint, type: number, body: Uint8Array): void {
    const bytes = this.sealer.seal(type, body, negotiateVersion(this.#maxVersions()));
    this.emit({ kind: "transmit", link, to, bytes });
  }

  /**
   * Sends to all peers on every link. Each link has its own frame, so that no copy counts as replayed. A
   * `last` frame is also sent by unicast to every node, heard or not.
   */
  broadcast(type: number, body: Uint8Array, what: "regular" | "news" | "last"): void {
    const version = negotiateVersion(this.#maxVersions());
    for (let link = 0; link < this.ownLinks; link++) {
      const bytes = this.sealer.seal(type, body, version);
      if (this.config.transport === "multicast") {
        this.emit({ kind: "transmit", link, to: "group", bytes });
        const toEach = what === "last";
        this.#copies(link, () => this.sealer.seal(type, body, version), toEach, what);
      } else this.#copies(link, () => bytes, true, what);
    }
  }

  /** Sends one frame by unicast: to all peers if `toEach`, otherwise to those that multicast misses. */
  #copies(
    link: number,
    seal: () => Uint8Array,
    toEach: boolean,
    what: "regular" | "news" | "last",
  ): void {
    let bytes: Uint8Array | undefined;
    let unheard: number | undefined;
    for (const peer of this.peers.values()) {
      const way = peer.links[link];
      if (way?.address === undefined) continue;
      const { address, port } = way;
      if (!toEach && !needsCopies(peer, way, this.now, what === "news")) continue;
      if (!isHeard(peer) && what !== "last") {
        unheard ??= [...this.peers.values()].filter((other) => !isHeard(other)).length;
        if (this.now - way.soughtAt < unheard * SEEK_GAP_MS) continue;
        way.soughtAt = this.now;
      }
      bytes ??= seal();
      this.emit({ kind: "transmit", link, to: { address, port }, bytes });
    }
  }

  /** Pings a peer on every link. */
  ping(peer: RemotePeer): void {
    for (const link of peer.links) this.pingOn(peer, link);
  }

  pingOn(peer: RemotePeer, link: PeerLink): void {
    this.transmit(link, this.#newPing(peer, link));
  }

  probeHostOn(peer: RemotePeer, link: PeerLink, asksHost: boolean): void {
    const { address, port, index } = link;
    if (address === undefined) return;
    const to = { address, port };
    const bytes = this.#seal(this.#newPing(peer, link));
    this.emit({ kind: "host-probe", node: peer.name, link: index, to, bytes, asksHost });
  }

  #newPing(peer: RemotePeer, link: PeerLink): WireMessage {
    const nonce = pingNumber(link, this.#nonce++);
    peer.pinged(nonce, this.now);
    return { kind: "ping", to: peer.name, nonce };
  }

  /** The best link to a peer: one that works in both directions; another for each further attempt. */
  pickLink(peer: RemotePeer, attempt: number): PeerLink | undefined {
    const usable = peer.links.filter((link) => link.address !== undefined);
    const fresh = this.now - FRESH_INTERVALS * peer.detector.intervalMs;
    const up = usable.filter((link) => link.up);
    const good = up.filter((link) => link.hearsUs && link.silentSince >= fresh);
    const candidates = good.length > 0 ? good : up.length > 0 ? up : usable;
    return candidates[attempt % Math.max(1, candidates.length)];
  }

  /** Silence after which a peer with this interval, or its link, is down in any case. */
  boundMs(intervalMs: Millis): Millis {
    return boundOf(intervalMs, this.skewMs(intervalMs));
  }

  skewMs(intervalMs: Millis): Millis {
    return skewOf(this.priority, intervalMs);
  }

  surroundings(peer: RemotePeer): Surroundings {
    return {
      skewMs: this.skewMs(peer.detector.intervalMs),
      roundTripMs: peer.roundTripMs,
      ownLatenessMs: this.ownLateness.value(this.now),
    };
  }

  /** A frame that is to be sent when this daemon is gone; see `interimFrames`. */
  sealLast(message: WireMessage): Uint8Array {
    const version = negotiateVersion(this.#maxVersions());
    return this.sealer.sealLast(typeOf(message), encodeMessage(message), version);
  }

  #seal(message: WireMessage): Uint8Array {
    const version = negotiateVersion(this.#maxVersions());
    return this.sealer.seal(typeOf(message), encodeMessage(message), version);
  }

  *#maxVersions(): Generator<number> {
    for (const peer of this.peers.values()) if (peer.status === "up") yield peer.maxVersion;
  }
}

function isHeard({ status }: RemotePeer): boolean {
  return status === "up" || status === "stuck";
}
