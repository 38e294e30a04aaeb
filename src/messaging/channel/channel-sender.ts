import type { Instant } from "../../core/units.ts";
import type { Acknowledgement } from "../../wire/message.ts";
import { CongestionWindow } from "./congestion-window.ts";
import type { RttEstimator } from "./rtt-estimator.ts";
import type { SegmentSize } from "./segment-size.ts";

/** The largest message. A CIB of a large cluster has a few megabytes; a receiver must bound its buffer. */
export const MAX_MESSAGE_BYTES = 32 * 1024 * 1024;

/** The queue limit per peer. It is reached if a live peer accepts nothing; further messages are refused. */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

/** A segment counts as lost when one sent this many transmissions later has arrived (RFC 9002 §6.1.1). */
const REORDER_THRESHOLD = 3;

/** Segments sent at a timeout, to learn what arrived (RFC 9002 §6.2.4). */
const TIMEOUT_PROBES = 2;

/** Timeouts in a row after which the window collapses (RFC 9002 §7.6: persistent congestion). */
const COLLAPSE_AFTER = 3;

/** After this many timeouts of a large segment, a small query checks whether its size is the cause. */
const ASK_AFTER = 4;

/** The receive window until the first acknowledgement. */
const ASSUMED_RECEIVE_WINDOW = 64;

/** A segment to be put into a frame. */
export interface OutgoingSegment {
  readonly transmission: number;
  readonly sequence: number;
  readonly end: boolean;
  readonly payload: Uint8Array;
  /** 0 at first, then counts the repetitions: another link is tried for each. */
  readonly attempt: number;
}

interface Outstanding {
  readonly sequence: number;
  readonly end: boolean;
  readonly payload: Uint8Array;
  transmission: number;
  sentAt: Instant;
  attempts: number;
  lost: boolean;
}

/**
 * The sending half of one stream. Messages are cut into segments as the window allows; a segment is
 * repeated when later ones arrived without it, or when nothing comes back for a timeout.
 */
export class ChannelSender {
  readonly stream: number;
  readonly size: SegmentSize;
  readonly #rtt: RttEstimator;
  readonly #window = new CongestionWindow();
  #queue: Uint8Array[] = [];
  #queueHead = 0;
  #offset = 0;
  /** Messages that are completely sent but not completely acknowledged. */
  readonly #sent: { readonly message: Uint8Array; readonly last: number }[] = [];
  #queuedBytes = 0;
  /** By sequence, ascending, because segments enter in that order. */
  readonly #outstanding = new Map<number, Outstanding>();
  #lostCount = 0;
  #nextSequence = 0;
  /** From 1: an acknowledgement with transmission 0 says that nothing was taken yet. */
  #nextTransmission = 1;
  #largestArrived = -1;
  #highestNext = 0;
  #receiveLimit = ASSUMED_RECEIVE_WINDOW;
  #timeouts = 0;
  #timerBase: Instant = 0;
  /** The transmission that asked whether the receiver lacks segment `sequence`. */
  #question: { readonly transmission: number; readonly sequence: number } | undefined;
  /** The oldest segment in flight is too large for the path, which blocks the stream. */
  isHeldUp = false;

  constructor(stream: number, size: SegmentSize, rtt: RttEstimator) {
    this.stream = stream;
    this.size = size;
    this.#rtt = rtt;
  }

  /** False if the message is too large or too much is waiting already. */
  enqueue(payload: Uint8Array): boolean {
    if (payload.length > MAX_MESSAGE_BYTES) return false;
    if (this.#queuedBytes + payload.length > MAX_QUEUED_BYTES) return false;
    this.#queue.push(payload);
    this.#queuedBytes += payload.length;
    return true;
  }

  /** Returns the segments to send now: lost ones first, then new ones. */
  pump(now: Instant): OutgoingSegment[] {
    const segments: OutgoingSegment[] = [];
    let room = this.#window.size - (this.#outstanding.size - this.#lostCount);
    if (this.#lostCount > 0) {
      for (const segment of this.#outstanding.values()) {
        if (room <= 0 || this.#lostCount === 0) break;
        if (!segment.lost) continue;
        segments.push(this.#transmit(now, segment));
        room--;
      }
    }
    while (room > 0 && this.#nextSequence < this.#receiveLimit) {
      const segment = this.#cut();
      if (segment === undefined) break;
      segments.push(this.#transmit(now, segment));
      room--;
    }
    if (this.#highestNext > 0 && this.size.wantsProbe(now, this.#rtt.timeout(0))) {
      segments.push(this.#repeated(this.size.wanted));
      this.size.probed(now, this.#nextTransmission - 1);
    }
    return segments;
  }

  /** A duplicate of an acknowledged sequence number, which triggers an immediate acknowledgement. */
  #repeated(bytes: number): OutgoingSegment {
    const payload = new Uint8Array(bytes);
    const transmission = this.#nextTransmission++;
    return { transmission, sequence: this.#highestNext - 1, end: false, payload, attempt: 0 };
  }

  /** The messages that are not completely acknowledged, in order. */
  unfinished(): readonly Uint8Array[] {
    const begun = this.#sent.map(({ message }) => message);
    return [...begun, ...this.#queue.slice(this.#queueHead)];
  }

  acknowledge(now: Instant, ack: Acknowledgement): void {
    if (ack.stream !== this.stream || ack.next > this.#nextSequence) return;
    this.#noteWindow(ack);
    this.size.arrived(ack.transmission);
    if (this.#question?.transmission === ack.transmission) {
      this.isHeldUp = ack.window > 0 && ack.next === this.#question.sequence;
    }
    let arrived = 0;
    let range = 0;
    for (const segment of this.#outstanding.values()) {
      while (range < ack.ranges.length && ack.ranges[range]![1] < segment.sequence) range++;
      const [first] = ack.ranges[range] ?? [Number.POSITIVE_INFINITY];
      if (segment.transmission === ack.transmission) this.#rtt.sample(now - segment.sentAt);
      if (segment.sequence >= ack.next && segment.sequence < first) continue;
      this.#remove(segment);
      arrived++;
    }
    if (ack.transmission < this.#nextTransmission) {
      this.#largestArrived = Math.max(this.#largestArrived, ack.transmission);
    }
    if (arrived > 0) {
      this.#timeouts = 0;
      this.#timerBase = now;
      this.#window.acknowledged(arrived);
    }
    this.#markLost();
  }

  /** Handles a timeout by retransmitting the oldest segments, regardless of the windows. */
  expire(now: Instant): OutgoingSegment[] {
    this.#timeouts++;
    this.#timerBase = now;
    if (this.#timeouts === COLLAPSE_AFTER) this.#window.collapse();
    const [first] = this.#outstanding.values();
    if (first !== undefined && this.#mayBeTooLarge(first)) {
      // The query is sent alone. Earlier segments have either arrived by now or are lost.
      const question = this.#repeated(0);
      this.#question = { transmission: question.transmission, sequence: first.sequence };
      return [question];
    }
    const segments: OutgoingSegment[] = [];
    for (const segment of this.#outstanding.values()) {
      if (segments.length === TIMEOUT_PROBES) break;
      segments.push(this.#transmit(now, segment));
    }
    if (segments.length === 0) {
      const segment = this.#cut();
      if (segment !== undefined) segments.push(this.#transmit(now, segment));
    }
    return segments;
  }

  resetBackoff(): void {
    this.#timeouts = 0;
  }

  #mayBeTooLarge({ payload }: Outstanding): boolean {
    if (payload.length <= this.size.safe || this.#highestNext === 0) return false;
    return this.#timeouts % ASK_AFTER === 0;
  }

  /** When `expire` is due; undefined if nothing is on its way and nothing waits. */
  deadline(): Instant | undefined {
    if (this.#outstanding.size === 0 && this.#queue.length === 0) return undefined;
    return this.#timerBase + this.#rtt.timeout(this.#timeouts);
  }

  #noteWindow(ack: Acknowledgement): void {
    if (ack.next < this.#highestNext) return;
    const wasClosed = this.#receiveLimit <= this.#highestNext;
    this.#highestNext = ack.next;
    const lacking = this.#sent.findIndex(({ last }) => last >= ack.next);
    this.#sent.splice(0, lacking === -1 ? this.#sent.length : lacking);
    this.#receiveLimit = ack.next + ack.window;
    if (!wasClosed || ack.window === 0) return;
    // The segments in flight were refused, so resend them without waiting for the timeout.
    this.#timeouts = 0;
    for (const segment of this.#outstanding.values()) {
      if (!segment.lost) this.#lostCount++;
      segment.lost = true;
    }
  }

  #transmit(now: Instant, segment: Outstanding): OutgoingSegment {
    // The timer starts with the first segment after idleness, and again at each acknowledgement.
    if (this.#outstanding.size === 0) this.#timerBase = now;
    if (segment.lost) this.#lostCount--;
    segment.lost = false;
    segment.transmission = this.#nextTransmission++;
    segment.sentAt = now;
    const { transmission, sequence, end, payload } = segment;
    const attempt = segment.attempts++;
    this.#outstanding.set(sequence, segment);
    return { transmission, sequence, end, payload, attempt };
  }

  #cut(): Outstanding | undefined {
    const message = this.#queue[this.#queueHead];
    if (message === undefined) return undefined;
    const payload = message.subarray(this.#offset, this.#offset + this.size.bytes);
    this.#offset += payload.length;
    const end = this.#offset >= message.length;
    const sequence = this.#nextSequence++;
    if (end) {
      this.#sent.push({ message, last: sequence });
      this.#shift();
    }
    return { sequence, end, payload, transmission: 0, sentAt: 0, attempts: 0, lost: false };
  }

  #shift(): void {
    this.#offset = 0;
    this.#queueHead++;
    if (this.#queueHead < 64 && this.#queueHead < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#queueHead);
    this.#queueHead = 0;
  }

  #remove(segment: Outstanding): void {
    if (segment.lost) this.#lostCount--;
    this.#queuedBytes -= segment.payload.length;
    this.#outstanding.delete(segment.sequence);
  }

  #markLost(): void {
    for (const segment of this.#outstanding.values()) {
      if (segment.lost || segment.transmission + REORDER_THRESHOLD > this.#largestArrived) continue;
      segment.lost = true;
      this.#lostCount++;
      this.#window.lost(segment.transmission, this.#nextTransmission - 1);
    }
  }
}
