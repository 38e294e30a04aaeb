import { note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import { type AdvertBody, equalsIgnoringHints } from "../model/cluster/peer.ts";
import { AdvertWriter } from "../wire/advert-memory.ts";
import type { Advert, Heard } from "../wire/message.ts";
import type { Endpoint, MessagingContext } from "./peers/messaging-context.ts";

/** Changes are advertised at once, but at least this share of the interval apart, to limit bursts. */
const MIN_GAP_SHARE = 0.25;

/** The upper limit of that gap. */
const MAX_MIN_GAP_MS = 25;

/** Goodbyes sent, because any of them may be lost. */
const GOODBYES = 3;

/** The time between goodbyes, chosen to outlast a burst of loss. */
const GOODBYE_GAP_MS = 20;

/**
 * At this interval or above, nodes align their advertisements with those of the first node by name. Frames
 * then arrive while the receiver is awake anyway, and no silence timer fires between them. This halves the
 * CPU cost of an idle node.
 */
const STEP_FLOOR_MS = 50;

/**
 * An unaligned node advertises earlier by this share of the interval, and never later. It does so once per
 * advertisement; otherwise nodes that disagree about the first node would speed each other up forever.
 */
const STEP_PULL_SHARE = 0.1;

/** Decides when this node advertises, and what. */
export class Advertiser {
  readonly #context: MessagingContext;
  #body: AdvertBody | undefined;
  #sequence = 0;
  /** The interval announced in the last advertisement. */
  #intervalMs: Millis;
  #hasNews = false;
  /** When changed content last went out, or is to go out. */
  #newsAt = Number.NEGATIVE_INFINITY;
  #nextAt: Instant | undefined;
  /** Alignment never moves the next advertisement before this time. */
  #notBefore = Number.NEGATIVE_INFINITY;
  #goodbyesLeft: number | undefined;
  readonly #writer = new AdvertWriter();
  /** The peers last advertised as heard. The array is reused while its content is unchanged. */
  #heard: readonly Heard[] = [];

  constructor(context: MessagingContext) {
    this.#context = context;
    this.#intervalMs = context.config.advertIntervalMs;
  }

  /** Sets the advertised content. It is sent at once unless only its hints have changed. */
  say(body: AdvertBody): void {
    const isNews = this.#body === undefined || !equalsIgnoringHints(this.#body, body);
    this.#body = body;
    this.#context.priority = body.priority;
    if (isNews) this.#context.contentChanged = true;
  }

  /** Aligns the next advertisement after one has arrived from `peer`. */
  keepStep(peer: string, { intervalMs }: Advert): void {
    const { now } = this.#context;
    if (this.#nextAt === undefined || this.#goodbyesLeft !== undefined) return;
    if (intervalMs < STEP_FLOOR_MS || intervalMs !== this.#context.config.advertIntervalMs) return;
    if (this.#context.firstUp() !== peer) return;
    const pull = STEP_PULL_SHARE * intervalMs;
    const ahead = this.#nextAt - now;
    // A timer that fires when the first node's frame arrives needs no separate wake-up.
    this.#nextAt =
      ahead < intervalMs - pull
        ? Math.max(now, Math.min(this.#nextAt, Math.max(this.#notBefore, this.#nextAt - pull)))
        : now + intervalMs;
  }

  /** Says goodbye a few times, then nothing any more. */
  leave(): void {
    if (this.#goodbyesLeft !== undefined) return;
    this.#goodbyesLeft = GOODBYES;
    this.#nextAt = this.#context.now;
  }

  /** True once the last goodbye was said. */
  get isGone(): boolean {
    return this.#goodbyesLeft === 0;
  }

  get nextDeadline(): Instant | undefined {
    return this.#nextAt;
  }

  /** Called at the end of each step: sends what is due. */
  flush(): void {
    const { now } = this.#context;
    const intervalMs = this.#context.config.advertIntervalMs;
    if (this.#goodbyesLeft === undefined) this.#noteChange();
    if (this.#nextAt === undefined || now < this.#nextAt) return;
    if (this.#goodbyesLeft !== undefined) {
      this.#sayGoodbye();
      return;
    }
    // Counted from the deadline, not from now, so that small delays do not add up.
    const wasLate = now - this.#nextAt > intervalMs / 2;
    const base = wasLate ? now : this.#nextAt;
    this.#send();
    this.#nextAt = base + intervalMs;
    this.#notBefore = this.#nextAt - STEP_PULL_SHARE * intervalMs;
  }

  #noteChange(): void {
    if (!this.#context.contentChanged || this.#body === undefined) return;
    this.#context.contentChanged = false;
    this.#hasNews = true;
    const { config } = this.#context;
    const gap = Math.min(MAX_MIN_GAP_MS, config.advertIntervalMs * MIN_GAP_SHARE);
    // An advertisement that is already scheduled includes this change.
    const waits = this.#newsAt > this.#context.now;
    if (!waits) this.#newsAt = Math.max(this.#context.now, this.#newsAt + gap);
    this.#nextAt = Math.min(this.#nextAt ?? this.#newsAt, this.#newsAt);
  }

  #sayGoodbye(): void {
    this.#send();
    this.#goodbyesLeft = this.#goodbyesLeft! - 1;
    this.#nextAt = this.#goodbyesLeft > 0 ? this.#context.now + GOODBYE_GAP_MS : undefined;
    if (this.#goodbyesLeft > 0) return;
    this.#context.emit(note("info", "leave-sent", "this node has told its peers that it leaves"));
  }

  /** Sends an advertisement to one address. It repeats the last sequence number, so peers see no gap. */
  answer(link: number, to: Endpoint): void {
    const advert = this.#write(Math.max(0, this.#sequence - 1));
    if (advert !== undefined) this.#context.transmitTo(link, to, advert.type, advert.bytes);
  }

  #send(): void {
    this.#intervalMs = this.#context.config.advertIntervalMs;
    const advert = this.#write(this.#sequence++);
    const news = this.#hasNews ? "news" : "regular";
    this.#hasNews = false;
    if (advert === undefined) return;
    // A goodbye that is missed counts as a crash.
    const what = this.#goodbyesLeft === undefined ? news : "last";
    this.#context.broadcast(advert.type, advert.bytes, what);
  }

  #write(sequence: number): ReturnType<AdvertWriter["write"]> | undefined {
    if (this.#body === undefined) return undefined;
    if (this.#hasNews || this.#context.contentChanged) this.#listHeard();
    return this.#writer.write({
      kind: "advert",
      sequence,
      intervalMs: this.#intervalMs,
      leaving: this.#goodbyesLeft !== undefined,
      stuck: this.#context.isStuck,
      body: this.#body,
      heard: this.#heard,
    });
  }

  #listHeard(): void {
    const heard: Heard[] = [];
    for (const peer of this.#context.peers.values()) {
      if (peer.status !== "up") continue;
      let links = 0;
      for (const link of peer.links) if (link.up) links |= 1 << link.index;
      heard.push({ node: peer.name, links });
    }
    const isSame =
      heard.length === this.#heard.length &&
      heard.every(({ node, links }, i) => {
        const before = this.#heard[i];
        return before?.node === node && before.links === links;
      });
    if (!isSame) this.#heard = heard;
  }
}
