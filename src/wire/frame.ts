import { MAX_FRAME_BYTES } from "../model/cluster/peer.ts";
import type { ClusterKey } from "./cluster-key.ts";
import {
  encodeHeader,
  type FrameHeader,
  type HeaderProblem,
  headerEnd,
  headerLength,
  MAX_U48,
  MAX_VERSION,
  MIN_VERSION,
  nonceOf,
  parseHeader,
} from "./frame-header.ts";
import { ReplayWindow } from "./replay-window.ts";
import {
  aesCipher,
  clusterIdOf,
  type FrameCipher,
  type FrameKey,
  type Session,
  TAG_BYTES,
} from "./seal.ts";

/** Counters from here on are reserved for stand-in heartbeats. Ordinary frames never reach 2^47. */
const FIRST_LAST_COUNTER = 2 ** 47;

/** Why a frame was dropped. Each is a counter; nothing else happens. */
export type DropReason =
  | HeaderProblem
  | "too-long"
  | "own"
  | "unknown-sender"
  | "unknown-key"
  | "old-incarnation"
  | "out-of-place"
  | "replayed"
  | "not-authentic"
  | "malformed"
  | "misdirected";

/** A frame that proved authentic and new. */
export interface OpenedFrame {
  readonly header: FrameHeader;
  readonly body: Uint8Array;
  /** `mayBegin` refused the new incarnation that this frame would start. No state was changed. */
  readonly isOutOfPlace?: true;
}

export interface FrameSealerOptions {
  readonly cluster: string;
  readonly session: Session;
  readonly keys: readonly ClusterKey[];
  readonly cipher?: FrameCipher;
}

/** Makes frames. Every frame has its own counter, also when the same message leaves on two links. */
export class FrameSealer {
  readonly #session: Session;
  readonly #clusterId: Uint8Array;
  readonly #cipher: FrameCipher;
  #keyId = 0;
  #key: FrameKey;
  #counter = 0;
  #lastCounter = FIRST_LAST_COUNTER;

  constructor(options: FrameSealerOptions) {
    this.#session = options.session;
    this.#clusterId = clusterIdOf(options.cluster);
    this.#cipher = options.cipher ?? aesCipher;
    this.#key = this.#use(options.keys);
  }

  /** Seals with the first of these keys from now on. The counter continues, so no nonce is used twice. */
  setKeys(keys: readonly ClusterKey[]): void {
    this.#key = this.#use(keys);
  }

  #use(keys: readonly ClusterKey[]): FrameKey {
    const first = keys[0]!;
    this.#keyId = first.id;
    return this.#cipher.sessionKey(first.secret, this.#clusterId, this.#session);
  }

  seal(type: number, body: Uint8Array, version: number): Uint8Array {
    return this.#seal(type, body, version, this.#counter++);
  }

  /** Seals a frame for use after this session. Its receivers then reject the session's ordinary frames. */
  sealLast(type: number, body: Uint8Array, version: number): Uint8Array {
    return this.#seal(type, body, version, this.#lastCounter++);
  }

  #seal(type: number, body: Uint8Array, version: number, counter: number): Uint8Array {
    const { sender, incarnation, salt } = this.#session;
    const header = encodeHeader(
      {
        version,
        minVersion: MIN_VERSION,
        maxVersion: MAX_VERSION,
        keyId: this.#keyId,
        salt,
        incarnation,
        counter,
        type,
        sender,
      },
      this.#clusterId,
    );
    const sealed = this.#key.seal(nonceOf(header), header, body);
    const frame = Buffer.allocUnsafe(header.length + sealed.length);
    frame.set(header, 0);
    frame.set(sealed, header.length);
    return frame;
  }
}

/** The receive state for one sender. */
interface Sender {
  incarnation: number;
  salt: number;
  keyId: number;
  key: FrameKey;
  window: ReplayWindow;
}

/**
 * The replay state by sender. Only authentic frames add a name. Names are never removed, so that old frames
 * stay invalid when a node is removed from the cluster and added again.
 */
export type SeenFrames = Map<string, Sender>;

export interface FrameOpenerOptions {
  readonly cluster: string;
  readonly session: Session;
  readonly keys: readonly ClusterKey[];
  readonly senders: Iterable<string>;
  readonly cipher?: FrameCipher;
  /** Shared by openers that take turns with the frames of one sender; default: its own. */
  readonly seen?: SeenFrames;
}

/**
 * Checks frames, cheapest check first: length, magic, version, cluster, sender, key id, incarnation,
 * replay, and only then the tag. State changes only after a frame proved authentic. A frame with
 * this node's name is checked like any other, unless this process sent it.
 *
 * Windows live as long as this process: someone who recorded a peer's frames can make that peer, once it
 * is dead, look alive to a node that restarted since. That may delay a takeover, as cutting the cable
 * could; it delivers no message, because messages name the receiver's incarnation.
 */
export class FrameOpener {
  readonly #session: Session;
  readonly #clusterId: Uint8Array;
  readonly #cipher: FrameCipher;
  readonly #seen: SeenFrames;
  #senders: ReadonlySet<string>;
  #secrets = new Map<number, Uint8Array>();

  constructor(options: FrameOpenerOptions) {
    this.#session = options.session;
    this.#clusterId = clusterIdOf(options.cluster);
    this.#cipher = options.cipher ?? aesCipher;
    this.#seen = options.seen ?? new Map();
    this.#senders = new Set(options.senders);
    this.setKeys(options.keys);
  }

  /** Only these names may send. */
  setSenders(names: Iterable<string>): void {
    this.#senders = new Set(names);
  }

  /** Accepts any of these keys. Session keys derived from others are forgotten, replay windows are not. */
  setKeys(keys: readonly ClusterKey[]): void {
    this.#secrets = new Map(keys.map((key) => [key.id, key.secret]));
    for (const sender of this.#seen.values()) sender.keyId = 0;
  }

  /** `mayBegin`: whether a new incarnation of the sender may begin with this frame. */
  open(
    bytes: Uint8Array,
    mayBegin: (header: FrameHeader) => boolean = () => true,
  ): OpenedFrame | DropReason {
    if (bytes.length > MAX_FRAME_BYTES) return "too-long";
    const buffer = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const header = parseHeader(buffer, this.#clusterId);
    if (typeof header === "string") return header;
    if (this.#isOwn(header)) return "own";
    if (!this.#senders.has(header.sender)) return "unknown-sender";
    const known = this.#seen.get(header.sender);
    const sameSession = known !== undefined && isSession(known, header);
    if (known !== undefined && !sameSession && header.incarnation <= known.incarnation)
      return "old-incarnation";
    if (sameSession && !known.window.isFresh(header.counter)) return "replayed";
    const key = this.#keyFor(header, sameSession ? known : undefined);
    if (key === undefined) return "unknown-key";
    const split = headerEnd(buffer);
    if (buffer.length < split + TAG_BYTES) return "noise";
    const clear = new Uint8Array(buffer.buffer, buffer.byteOffset, split);
    const sealed = new Uint8Array(buffer.buffer, buffer.byteOffset + split, buffer.length - split);
    const body = key.open(nonceOf(clear), clear, sealed);
    if (body === undefined) return "not-authentic";
    if (!sameSession && !mayBegin(header)) return { header, body, isOutOfPlace: true };
    this.#accept(header, key, sameSession ? known : undefined);
    return { header, body };
  }

  /** Whether the frame is from an earlier incarnation, or lies behind the replay window. */
  isPast(header: FrameHeader): boolean {
    const known = this.#seen.get(header.sender);
    if (known === undefined) return false;
    if (isSession(known, header)) return known.window.isBehind(header.counter);
    return header.incarnation <= known.incarnation;
  }

  /** True if a frame came from our own name, but from another process. Only asked of authentic frames. */
  isNamesake(header: FrameHeader): boolean {
    return header.sender === this.#session.sender;
  }

  #isOwn(header: FrameHeader): boolean {
    const own = this.#session;
    return header.sender === own.sender && isSession(own, header);
  }

  #keyFor(header: FrameHeader, known: Sender | undefined): FrameKey | undefined {
    if (known !== undefined && known.keyId === header.keyId) return known.key;
    const secret = this.#secrets.get(header.keyId);
    if (secret === undefined) return undefined;
    return this.#cipher.sessionKey(secret, this.#clusterId, header);
  }

  #accept(header: FrameHeader, key: FrameKey, known: Sender | undefined): void {
    const { incarnation, salt, keyId } = header;
    const sender = known ?? { incarnation, salt, keyId, key, window: new ReplayWindow() };
    sender.keyId = keyId;
    sender.key = key;
    sender.window.accept(header.counter);
    if (known === undefined) this.#seen.set(header.sender, sender);
  }
}

/**
 * The version to send in: the highest that we and every peer speak. While nobody is known it is our
 * lowest, which our neighbours in the upgrade understand too.
 */
export function negotiateVersion(peerMaxVersions: Iterable<number>): number {
  let version = Number.POSITIVE_INFINITY;
  for (const max of peerMaxVersions) {
    if (max <= MIN_VERSION) return MIN_VERSION;
    version = Math.min(version, max);
  }
  if (!Number.isFinite(version)) return MIN_VERSION;
  return Math.min(MAX_VERSION, version);
}

/** Size of a frame of this sender without its body, in bytes. */
export function frameOverhead(sender: string): number {
  return headerLength(sender) + TAG_BYTES;
}

/** A salt for a session, below 2^48. */
export function saltFrom(random: { next(): number }): number {
  return Math.floor(random.next() * (MAX_U48 + 1));
}

function isSession(
  a: { incarnation: number; salt: number },
  b: { incarnation: number; salt: number },
): boolean {
  return a.incarnation === b.incarnation && a.salt === b.salt;
}
