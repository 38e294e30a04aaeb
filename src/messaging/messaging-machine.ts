import type { Machine, Tick } from "../core/machine.ts";
import type { Random } from "../core/random.ts";
import { earliest, Timers } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import type { MessagingCommand, MessagingConfig } from "../model/cluster/peer.ts";
import type { ClusterKey } from "../wire/cluster-key.ts";
import {
  type DropReason,
  FrameOpener,
  FrameSealer,
  type OpenedFrame,
  type SeenFrames,
  saltFrom,
} from "../wire/frame.ts";
import type { WireMessage } from "../wire/message.ts";
import { ADVERT_TYPE, decodeMessage } from "../wire/message-codec.ts";
import type { FrameCipher } from "../wire/seal.ts";
import { Advertiser } from "./advertiser.ts";
import { DropCounters } from "./drop-counters.ts";
import { NamesakeWatch } from "./identity/namesake-watch.ts";
import { OriginWatch } from "./identity/origin-watch.ts";
import { isOutlivedMessage, PastIncarnations } from "./identity/past-incarnations.ts";
import { StrangerWatch } from "./identity/stranger-watch.ts";
import { MainLoopWatch } from "./main-loop-watch.ts";
import { GroupReach } from "./peers/group-reach.ts";
import { type HostProbeAnswered, takeAnswer } from "./peers/host-probes.ts";
import { type InterimFrames, interimFrames } from "./peers/interim-frames.ts";
import {
  type Datagram,
  type Endpoint,
  MessagingContext,
  type MessagingOutput,
} from "./peers/messaging-context.ts";
import { LATE_TOLERANCE_MS, noteLateness } from "./peers/own-lateness.ts";
import { PeerChannels } from "./peers/peer-channels.ts";
import { PeerLifecycle } from "./peers/peer-lifecycle.ts";
import { PeerWatch } from "./peers/peer-watch.ts";
import { helpProbing } from "./peers/probe-helpers.ts";
import type { PeerLink, PeerTimer, RemotePeer } from "./peers/remote-peer.ts";

/** `keys` replaces the accepted keys; the first of them seals. */
export type MessagingInput =
  | Tick
  | Datagram
  | HostProbeAnswered
  | { readonly kind: "keys"; readonly keys: readonly ClusterKey[] }
  | MessagingCommand;

export interface MessagingOptions {
  readonly config: MessagingConfig;
  /** Rises with each start of this node; below 2^48. */
  readonly incarnation: number;
  /** At least one. */
  readonly keys: readonly ClusterKey[];
  readonly random: Random;
  readonly now: Instant;
  /** Only simulations replace it. */
  readonly cipher?: FrameCipher;
}

/** Peers that are not heard are looked for this often at their own addresses. */
const SEEK_EVERY_MS = 2_000;

/**
 * The time that pending messages get before the goodbye, after which peers accept nothing from this node. The
 * daemon exits 150 ms after it begins to leave, and the goodbyes take 40 ms.
 */
const DRAIN_MS = 80;

/**
 * The messaging layer of one node: advertises, judges peers, and carries messages between nodes.
 *
 * A frame is opened (`FrameOpener`), counted as a heartbeat of its sender (`PeerWatch`) and then
 * dispatched by its kind: advertisements in `PeerLifecycle`, probes in `PeerWatch`, segments in `PeerChannels`.
 * 1. A peer is up from the first advertisement of an incarnation; a higher incarnation ends the
 *    lower one. 2. It is down when it is silent (`PeerDetector`), says goodbye, restarts, or says
 *    for too long that its main loop is stuck. 3. Time in which this machine was not stepped though a
 *    deadline had passed is subtracted from the silence of others; a long pause is reported.
 */
export class MessagingMachine implements Machine<MessagingInput, MessagingOutput> {
  readonly peers: ReadonlyMap<string, RemotePeer>;
  readonly #context: MessagingContext;
  readonly #opener: FrameOpener;
  readonly #drops = new DropCounters();
  readonly #watch: PeerWatch;
  readonly #channels: PeerChannels;
  readonly #lifecycle: PeerLifecycle;
  readonly #advertiser: Advertiser;
  readonly #mainLoop: MainLoopWatch;
  readonly #namesakes: NamesakeWatch;
  readonly #strangers: StrangerWatch;
  readonly #pastOnes: PastIncarnations;
  readonly #group: GroupReach;
  readonly #origins: OriginWatch;
  readonly #timers = new Timers<"goodbye" | "seek">();
  /** Computed when it is asked for: frames come in bursts. */
  #deadline: Instant | undefined;
  #lastStep: Instant;

  constructor({ config, incarnation, keys, random, now, cipher }: MessagingOptions) {
    const session = { sender: config.self, incarnation, salt: saltFrom(random) };
    const shared = { cluster: config.cluster, session, keys, ...(cipher && { cipher }) };
    const sealer = new FrameSealer(shared);
    // The openers share their replay state, because a stranger may become a peer and vice versa.
    const seen: SeenFrames = new Map();
    this.#opener = new FrameOpener({ ...shared, senders: [], seen });
    this.#context = new MessagingContext(config, incarnation, sealer, now);
    this.peers = this.#context.peers;
    this.#watch = new PeerWatch(this.#context);
    this.#channels = new PeerChannels(this.#context);
    this.#lifecycle = new PeerLifecycle(this.#context, this.#watch, this.#channels);
    this.#advertiser = new Advertiser(this.#context);
    this.#mainLoop = new MainLoopWatch(this.#context, this.#channels);
    this.#namesakes = new NamesakeWatch(this.#context);
    this.#strangers = new StrangerWatch({ ...shared, seen });
    this.#pastOnes = new PastIncarnations(this.#context, this.#opener, shared);
    this.#lastStep = now;
    this.#group = new GroupReach(this.#context);
    this.#origins = new OriginWatch(this.#context);
    this.#timers.set("seek", now + SEEK_EVERY_MS);
    this.#configure(config);
  }

  step(now: Instant, input: MessagingInput): readonly MessagingOutput[] {
    this.#context.now = now;
    if (now - this.#lastStep > LATE_TOLERANCE_MS) {
      const ms = now - Math.max(this.nextDeadline() ?? now, this.#lastStep);
      noteLateness(this.#context, this.#watch, ms);
    }
    this.#lastStep = now;
    if (!this.#advertiser.isGone) {
      this.#take(input);
      this.#leaveOnceHeard();
      this.#advertiser.flush();
    }
    this.#deadline = undefined;
    return this.#context.takeOutputs();
  }

  nextDeadline(): Instant | undefined {
    this.#deadline ??= this.#computeDeadline();
    return this.#deadline;
  }

  /** Dropped frames by reason since the start. */
  counters(): Readonly<Record<string, number>> {
    return this.#drops.snapshot();
  }

  /** The stand-in heartbeats for the current keys, peers and addresses. */
  interimFrames(): Generator<InterimFrames, void> {
    return interimFrames(this.#context);
  }

  #take(input: MessagingInput): void {
    switch (input.kind) {
      case "tick":
        this.#tick();
        return;
      case "datagram":
        this.#datagram(input);
        return;
      case "host-probe-answered":
        takeAnswer(this.#context, input);
        return;
      case "advertise":
        this.#advertiser.say(input.body);
        return;
      case "send":
        this.#channels.send(input.to, input.payload);
        return;
      case "configure":
        this.#configure(input.config);
        return;
      case "keys":
        this.#context.sealer.setKeys(input.keys);
        this.#opener.setKeys(input.keys);
        this.#strangers.setKeys(input.keys);
        this.#pastOnes.setKeys(input.keys);
        return;
      case "leave":
        if (!this.#timers.isSet("goodbye")) {
          this.#timers.set("goodbye", this.#context.now + DRAIN_MS);
        }
        return;
      case "main-alive":
        this.#mainLoop.alive();
        return;
    }
  }

  #tick(): void {
    const { now } = this.#context;
    this.#mainLoop.tick();
    for (const timer of this.#timers.takeExpired(now)) {
      if (timer === "goodbye") this.#advertiser.leave();
      else {
        this.#group.seek();
        this.#timers.set("seek", now + SEEK_EVERY_MS);
      }
    }
    for (const peer of this.#context.deadlines.due(now)) {
      for (const timer of peer.timers.takeExpired(now)) this.#expire(peer, timer);
    }
  }

  #leaveOnceHeard(): void {
    if (!this.#timers.isSet("goodbye") || this.#channels.isWaiting()) return;
    this.#timers.clear("goodbye");
    this.#advertiser.leave();
  }

  #expire(peer: RemotePeer, timer: PeerTimer): void {
    switch (timer) {
      case "judge":
        this.#watch.judge(peer);
        return;
      case "links":
        this.#watch.checkLinks(peer);
        return;
      case "stuck":
        this.#watch.down(peer, "stuck");
        return;
      case "channel":
        this.#channels.expire(peer);
        return;
      case "acknowledge":
        this.#channels.acknowledge(peer);
        return;
      case "measure":
        this.#watch.measure(peer);
        this.#channels.pump(peer);
        return;
    }
  }

  #datagram({ link, from, bytes, isByGroup = false }: Datagram): void {
    const frame = this.#opener.open(bytes, (header) => this.#origins.isExpected(header, from));
    if (typeof frame === "string") {
      this.#drop(frame, from, bytes);
      if (frame === "unknown-sender") this.#stranger(link, from, bytes);
      if (frame === "old-incarnation" || frame === "replayed")
        this.#pastOnes.heard(link, bytes, (header) => this.#origins.isExpected(header, from));
      return;
    }
    if (frame.isOutOfPlace) {
      this.#drop("out-of-place", from);
      if (this.#origins.elsewhere(frame, link, from)) this.#advertiser.answer(link, from);
      return;
    }
    if (this.#opener.isNamesake(frame.header)) {
      this.#namesakes.heard(frame.header, from);
      return;
    }
    const peer = this.#context.peers.get(frame.header.sender);
    if (peer === undefined) {
      this.#drop("unknown-sender", from);
      return;
    }
    const { type } = frame.header;
    const isAdvert = type === ADVERT_TYPE;
    const message = isAdvert ? peer.reader.read(type, frame.body) : decodeMessage(type, frame.body);
    if (message === undefined) {
      this.#drop("malformed", from);
      return;
    }
    if (message.kind === "acknowledgement" && isOutlivedMessage(message)) {
      this.#pastOnes.told(message);
      return;
    }
    if (!this.#isForUs(message)) {
      // This is routine: all nodes receive a message that was multicast while an address was unresolved.
      this.#drop("misdirected", from);
      return;
    }
    // Its previous incarnation falls silent. A restart would end the peers' wait for it too early.
    if (this.#origins.isOlder(frame.header, message)) return;
    this.#frame(peer, { link, from }, frame, message);
    this.#group.heard(peer, peer.links[link], isAdvert, isByGroup);
  }

  #frame(
    peer: RemotePeer,
    { link, from }: Pick<Datagram, "link" | "from">,
    { header }: OpenedFrame,
    message: WireMessage,
  ): void {
    this.#lifecycle.incarnation(peer, header.incarnation);
    if (peer.status === "left") return;
    peer.maxVersion = header.maxVersion;
    this.#watch.heard(peer, link, message.kind);
    switch (message.kind) {
      case "advert":
        this.#lifecycle.advert(peer, message);
        this.#advertiser.keepStep(peer.name, message);
        return;
      case "ping": {
        const reply = peer.links[link] ?? this.#context.pickLink(peer, 0);
        if (reply === undefined) return;
        this.#context.transmit(reply, { kind: "pong", to: peer.name, nonce: message.nonce });
        this.#pinged(peer, reply, message.nonce);
        return;
      }
      case "pong":
        this.#watch.answered(peer, link, message.nonce);
        this.#group.answered(peer, peer.links[link]);
        return;
      case "probe-request":
        helpProbing(this.#context, peer, message);
        return;
      case "probe-answer":
        this.#watch.helped(message);
        return;
      case "segment":
        this.#channels.segment(peer, message, link, from.address);
        return;
      case "acknowledgement":
        this.#channels.acknowledgement(peer, message);
        return;
    }
  }

  #pinged(peer: RemotePeer, { index, address, port }: PeerLink, nonce: number): void {
    const isMissed = this.#group.pinged(peer, index, nonce);
    if (isMissed && address !== undefined) this.#advertiser.answer(index, { address, port });
  }

  #isForUs(message: WireMessage): boolean {
    if (message.kind === "advert") return true;
    if (message.to !== this.#context.self) return false;
    if (message.kind !== "segment" && message.kind !== "acknowledgement") return true;
    return message.toIncarnation === this.#context.incarnation;
  }

  /** Answers a node outside the definition. With multicast, it hears the advertisements anyway. */
  #stranger(link: number, from: Endpoint, bytes: Uint8Array): void {
    const { now, config } = this.#context;
    if (config.transport === "multicast") return;
    if (this.#strangers.shouldAnswer(now, bytes, config.advertIntervalMs)) {
      this.#advertiser.answer(link, from);
    }
  }

  #drop(reason: DropReason, from: Endpoint, bytes?: Uint8Array): void {
    this.#context.emit(this.#drops.count(this.#context.now, reason, from.address, bytes));
    this.#origins.unreadable(reason, from);
  }

  #configure(config: MessagingConfig): void {
    this.#context.config = config;
    this.#lifecycle.configure();
    this.#origins.configure();
    this.#opener.setSenders([...this.#context.peers.keys(), this.#context.self]);
  }

  #computeDeadline(): Instant | undefined {
    if (this.#advertiser.isGone) return undefined;
    return earliest([
      this.#timers.next(),
      this.#mainLoop.nextDeadline,
      this.#advertiser.nextDeadline,
      this.#context.deadlines.next(),
    ]);
  }
}
