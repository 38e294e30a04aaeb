import { note } from "../../core/note.ts";
import { frameOverhead } from "../../wire/frame.ts";
import type { Acknowledgement, Segment } from "../../wire/message.ts";
import { ChannelReceiver } from "../channel/channel-receiver.ts";
import { ChannelSender, type OutgoingSegment } from "../channel/channel-sender.ts";
import { SegmentSize } from "../channel/segment-size.ts";
import { canonical } from "./canonical-address.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerLink, RemotePeer } from "./remote-peer.ts";

/** Bytes of a segment's own fields at their largest, without the receiver's name. */
const SEGMENT_FIELDS = 34;

/** A lower limit regardless of `max-datagram`: smaller segments would be mostly overhead. */
const MIN_SEGMENT_BYTES = 128;

/** Every path carries this: 576 bytes of IPv4 without its headers (RFC 791 §3.1, RFC 768). */
const SAFE_DATAGRAM = 548;

/** A non-urgent acknowledgement waits this long, so that it can cover more segments. */
const ACK_DELAY_MS = 2;

/** The reliable, ordered channels, one per peer that is up. */
export class PeerChannels {
  readonly #context: MessagingContext;
  #stream = 0;

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  /** The peer came up: messages to it start a new stream. */
  begin(peer: RemotePeer): void {
    const overhead =
      frameOverhead(this.#context.self) + SEGMENT_FIELDS + Buffer.byteLength(peer.name);
    const [wanted, safe] = [this.#context.config.maxDatagram, SAFE_DATAGRAM].map((bytes) =>
      Math.max(MIN_SEGMENT_BYTES, bytes - overhead),
    ) as [number, number];
    peer.sender = new ChannelSender(++this.#stream, new SegmentSize(wanted, safe), peer.rtt);
  }

  /**
   * Resends the unfinished messages in a new stream, which makes the peer discard the old one. This is needed
   * when the path begins to drop large datagrams while some are in flight.
   */
  #beginAgain(peer: RemotePeer, unfinished: readonly Uint8Array[]): void {
    this.begin(peer);
    for (const message of unfinished) peer.sender?.enqueue(message);
  }

  /** Clears the datagram size warning of a peer that was removed from the definition. */
  forget(peer: RemotePeer): void {
    this.#logSize(peer, true);
  }

  #logSize(peer: RemotePeer, passes: boolean | undefined): void {
    const isDropped = passes === undefined ? peer.dropsLarge : !passes;
    if (isDropped === peer.dropsLarge) return;
    peer.dropsLarge = isDropped;
    const { name: node } = peer;
    const bytes = this.#context.config.maxDatagram;
    const [level, words] = isDropped
      ? (["warn", `do not reach ${node}: smaller ones are sent`] as const)
      : (["info", `reach ${node} again`] as const);
    const message = `datagrams of ${bytes} bytes ${words}`;
    this.#context.emit(note(level, isDropped ? "large-dropped" : "large-pass", message, { node }));
  }

  send(to: string, payload: Uint8Array): void {
    const peer = this.#context.peers.get(to);
    if (peer?.status !== "up" || peer.sender === undefined) {
      this.#context.emit(
        note("debug", "send-dropped", `a message to ${to} was dropped: it is not up`, {
          node: to,
        }),
      );
      return;
    }
    if (!peer.sender.enqueue(payload)) {
      const message = `a message to ${to} was dropped: it is too large, or too much is waiting for that node`;
      this.#context.emit(
        note("error", "send-refused", message, { node: to, bytes: payload.length }),
      );
      return;
    }
    this.pump(peer);
  }

  /** Whether a peer that is up has not acknowledged all that was sent to it. */
  isWaiting(): boolean {
    return [...this.#context.peers.values()].some(
      ({ status, timers }) => status === "up" && timers.isSet("channel"),
    );
  }

  /** The peer hears this node again. After a one-way loss, the next retransmission could be seconds away. */
  resume(peer: RemotePeer): void {
    peer.sender?.resetBackoff();
    this.#arm(peer);
  }

  /** The channel timer fired: nothing came back. */
  expire(peer: RemotePeer): void {
    if (peer.sender === undefined) return;
    this.#transmit(peer, peer.sender.stream, peer.sender.expire(this.#context.now));
    this.#arm(peer);
  }

  segment(peer: RemotePeer, segment: Segment, link: number, source: string): void {
    if (peer.status !== "up") return;
    if (peer.receiver === undefined || segment.stream > peer.receiver.stream) {
      peer.receiver = new ChannelReceiver(segment.stream);
    }
    if (segment.stream < peer.receiver.stream) return;
    peer.segmentLink = link;
    peer.segmentSource = source;
    const { messages, acknowledgeNow } = peer.receiver.receive(segment, !this.#context.isStuck);
    const { now: at } = this.#context;
    for (const payload of messages) {
      const { name: node, incarnation } = peer;
      this.#context.emit({ kind: "message", node, incarnation, payload, at });
    }
    // In a burst of short messages, the first is acknowledged at once and the rest together.
    const isFirst = messages.length > 0 && at >= peer.acknowledgedAt + ACK_DELAY_MS;
    if (acknowledgeNow || isFirst) this.acknowledge(peer);
    else if (!peer.timers.isSet("acknowledge")) peer.timers.set("acknowledge", at + ACK_DELAY_MS);
  }

  acknowledgement(peer: RemotePeer, ack: Acknowledgement): void {
    if (peer.sender === undefined) return;
    const { sender } = peer;
    sender.acknowledge(this.#context.now, ack);
    if (sender.isHeldUp) this.#beginAgain(peer, sender.unfinished());
    this.pump(peer);
  }

  /** Tells the peer what has arrived of its stream. */
  acknowledge(peer: RemotePeer): void {
    peer.timers.clear("acknowledge");
    peer.acknowledgedAt = this.#context.now;
    if (peer.receiver === undefined || peer.status !== "up") return;
    const { name: to, incarnation: toIncarnation } = peer;
    const preferred = peer.links[peer.segmentLink];
    const link = preferred?.hearsUs ? preferred : this.#context.pickLink(peer, 0);
    if (link === undefined) return;
    const state = peer.receiver.acknowledgement(!this.#context.isStuck);
    const message = { kind: "acknowledgement", to, toIncarnation, ...state } as const;
    this.#context.transmit(link, message);
    const source = this.#unverifiedSource(peer);
    if (source !== undefined) this.#context.transmit(source, message);
  }

  /**
   * The way back to the last segment's source, if the peer has not answered at its defined address. It may have
   * moved while this node was down, and needs acknowledgements to deliver the definition that says so.
   */
  #unverifiedSource({ links, segmentLink, segmentSource }: RemotePeer): PeerLink | undefined {
    const link = links[segmentLink];
    if (this.#context.config.transport === "multicast") return undefined;
    if (link?.address === undefined || link.answers) return undefined;
    if (canonical(link.address) === canonical(segmentSource)) return undefined;
    return { ...link, address: segmentSource };
  }

  /** Sends what the windows allow. */
  pump(peer: RemotePeer): void {
    if (peer.sender === undefined) return;
    this.#transmit(peer, peer.sender.stream, peer.sender.pump(this.#context.now));
    this.#arm(peer);
    this.#logSize(peer, peer.sender.size.passes);
  }

  #transmit(peer: RemotePeer, stream: number, segments: readonly OutgoingSegment[]): void {
    const { name: to, incarnation: toIncarnation } = peer;
    for (const { attempt, ...segment } of segments) {
      const link = this.#context.pickLink(peer, attempt);
      if (link === undefined) return;
      this.#context.transmit(link, { kind: "segment", to, toIncarnation, stream, ...segment });
    }
  }

  #arm(peer: RemotePeer): void {
    const deadline = peer.sender?.deadline();
    if (deadline === undefined) peer.timers.clear("channel");
    else peer.timers.set("channel", deadline);
  }
}
