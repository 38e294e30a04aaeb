import { note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import {
  type AdvertBody,
  FEW_PEERS,
  leavesOut,
  NEWS_WAITS_MS,
  saysTheSame,
} from "../model/peer.ts";
import { AdvertWriter } from "../wire/advert-memory.ts";
import type { Advert, Heard } from "../wire/message.ts";
import type { Endpoint, MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";
import { actorsOf, isFollower, leads, listenersOf, roundMs, sentriesToPace } from "./sentries.ts";

/** Changed content goes out at once, but no closer to the last such news than this share … */
const MIN_GAP_SHARE = 0.25;

/** … of the interval, or this: a burst of changes must not become a burst of frames. */
const MAX_MIN_GAP_MS = 25;

/** Goodbyes sent, because any of them may be lost. */
const GOODBYES = 3;

/** Time between them: past the burst that may have swallowed the one before. */
const GOODBYE_GAP_MS = 20;

/**
 * Nodes advertise in step with the first of them by name, from this interval on: a frame that comes
 * when this node is awake anyway costs a fraction of one that wakes it, and no timer set for the
 * silence of one peer fires between the frames of the others. Half of the cost of idling was that.
 */
const STEP_FLOOR_MS = 50;

/**
 * Who is out of step comes nearer by this share of the interval each time, and never waits longer. Once for each
 * advertisement of its own: nodes that do not agree who is the first would drive each other without end.
 */
const STEP_PULL_SHARE = 0.1;

/**
 * In a large cluster a node advertises as soon as it hears the first one: to come nearer step by step would cost a second
 * wake-up in each interval. Not if it has advertised within this share of the interval …
 */
const FOLLOW_GAP_SHARE = 0.4;

/** … then it puts its next advertisement off, by this share at most: too little to become suspect. */
const FOLLOW_DELAY_SHARE = 0.05;

/** The timer of a quiet node is so late: mostly the first node has woken it by then, and it speaks in that turn. */
const QUIET_LAG_MS = 3;

/** A quiet node that is due within this share of the interval also advertises when it hears another sentry. */
const SOON_SHARE = 0.25;

/** Decides when this node advertises, and what. */
export class Advertiser {
  readonly #context: MessagingContext;
  #body: AdvertBody | undefined;
  #sequence = 0;
  /** Until the next advertisement, as the last one said. */
  #intervalMs: Millis;
  #round: number | undefined;
  #hasNews = false;
  /** The next advertisement goes to all, even if this node is quiet. */
  #isForAll = false;
  /** When changed content last went out, or is to go out. */
  #newsAt = Number.NEGATIVE_INFINITY;
  #nextAt: Instant | undefined;
  #sentAt = Number.NEGATIVE_INFINITY;
  /** Steps are kept by going no earlier than this. */
  #notBefore = Number.NEGATIVE_INFINITY;
  /** The number of the advertisement that was last kept step with. */
  #pacedBy: number | undefined;
  #goodbyesLeft: number | undefined;
  readonly #writer = new AdvertWriter();
  /** Whom we hear, as last said: the same list while it is the same. */
  #heard: readonly Heard[] = [];

  constructor(context: MessagingContext) {
    this.#context = context;
    this.#intervalMs = context.intervalMs;
  }

  /** This is what to say from now on; at once, unless only its hints have changed. */
  say(body: AdvertBody): void {
    const isNews = this.#body === undefined || !saysTheSame(this.#body, body);
    const before = this.#body ?? body;
    if (before.viewId !== body.viewId && [before, body].some(leavesOut)) this.#isForAll = true;
    this.#body = body;
    this.#context.priority = body.priority;
    this.#context.hasQuorum = body.quorate;
    this.#context.isForming = body.quorate && (body.dc === "" || body.definitionVersion === 0);
    this.#context.isDc = leads(this.#context.self, body);
    this.#context.hearingChanged ||= this.#context.isDc;
    if (isNews) this.#context.contentChanged = true;
  }

  /** An advertisement of that peer has just been taken up. */
  keepStep(peer: string, { intervalMs, sequence, duty }: Advert): void {
    const { now } = this.#context;
    if (this.#nextAt === undefined || this.#goodbyesLeft !== undefined) return;
    if (intervalMs < STEP_FLOOR_MS || intervalMs !== this.#context.intervalMs) return;
    if (this.#context.firstUp() !== peer) {
      // The first is late or lost. This node is awake, and its timer would wake it again.
      const isSoon = this.#nextAt <= now + SOON_SHARE * intervalMs;
      if (isSoon && duty === "sentry" && this.#context.isQuiet) this.#nextAt = now;
      return;
    }
    // Sentries get each twice (rule 8 of `sentries.ts`), and may read the second late.
    if (duty === "sentry" && sequence === this.#pacedBy) return;
    this.#pacedBy = sequence;
    this.#context.calledAt = now;
    if (isFollower(this.#context)) {
      this.#follow();
      return;
    }
    const pull = STEP_PULL_SHARE * intervalMs;
    const ahead = this.#nextAt - now;
    // A timer that fires in the same moment as the first is heard costs no wake-up of its own.
    this.#nextAt =
      ahead < intervalMs - pull
        ? Math.max(now, Math.min(this.#nextAt, Math.max(this.#notBefore, this.#nextAt - pull)))
        : now + intervalMs + (this.#context.isQuiet ? QUIET_LAG_MS : 0);
  }

  #follow(): void {
    const { now, intervalMs, isQuiet } = this.#context;
    if (now >= this.#sentAt + FOLLOW_GAP_SHARE * intervalMs) this.#nextAt = now;
    else if (!this.#hasNews) {
      const latest = this.#sentAt + FOLLOW_DELAY_SHARE * intervalMs;
      this.#nextAt = Math.min(now + (isQuiet ? QUIET_LAG_MS : 0), latest) + intervalMs;
    }
  }

  /** This node has changed its duty: all are told now. */
  tellAll(): void {
    this.#isForAll = true;
    this.#hasNews = true;
    if (this.#nextAt !== undefined) this.#nextAt = Math.min(this.#nextAt, this.#context.now);
  }

  /** Says to these now what the next advertisement will; numbered as the last, so that none seems lost. */
  tell(peers: readonly RemotePeer[]): void {
    const advert = this.#write(Math.max(0, this.#sequence - 1));
    if (advert !== undefined) this.#context.sendToEach(peers, advert.type, advert.bytes);
  }

  get isDue(): boolean {
    return this.#nextAt !== undefined && this.#nextAt <= this.#context.now;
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
    const { now, intervalMs } = this.#context;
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
    this.#sentAt = now;
    if (this.#context.firstUp() === undefined) this.#context.calledAt = now;
    this.#nextAt = base + intervalMs;
    this.#notBefore = this.#nextAt - STEP_PULL_SHARE * intervalMs;
    if (this.#context.isQuiet) this.#nextAt += QUIET_LAG_MS;
  }

  #noteChange(): void {
    if (!this.#context.contentChanged || this.#body === undefined) return;
    this.#context.contentChanged = false;
    this.#hasNews = true;
    const { now, config, peers, lostPeer } = this.#context;
    this.#context.lostPeer = undefined;
    const isSoon = this.#nextAt !== undefined && this.#nextAt <= now + NEWS_WAITS_MS;
    if (peers.size > FEW_PEERS && isSoon && (lostPeer === undefined || this.#tellFew(lostPeer)))
      return;
    const gap = Math.min(MAX_MIN_GAP_MS, config.advertIntervalMs * MIN_GAP_SHARE);
    // What waits already takes this change along.
    const waits = this.#newsAt > this.#context.now;
    if (!waits) this.#newsAt = Math.max(this.#context.now, this.#newsAt + gap);
    this.#nextAt = Math.min(this.#nextAt ?? this.#newsAt, this.#newsAt);
  }

  /** Tells of a loss those that must know at once, the lost node among them. False: all must. */
  #tellFew(lost: RemotePeer): boolean {
    const { config, isQuiet, peers, now } = this.#context;
    if (!config.hasSentries) return false;
    const actors = isQuiet ? [] : actorsOf(this.#context);
    const losses = [...peers.values()].filter(
      (peer) => peer.status !== "up" && now < peer.toldUntil,
    );
    if (!isQuiet && (losses.length > 1 || actors.length > FEW_PEERS)) return false;
    this.tell([...actors, lost]);
    return true;
  }

  #sayGoodbye(): void {
    this.#send();
    this.#goodbyesLeft = this.#goodbyesLeft! - 1;
    this.#nextAt = this.#goodbyesLeft > 0 ? this.#context.now + GOODBYE_GAP_MS : undefined;
    if (this.#goodbyesLeft > 0) return;
    this.#context.emit(note("info", "leave-sent", "this node has told its peers that it leaves"));
  }

  /** Says what was last said to one address: numbered as that, so that none seems lost. */
  answer(link: number, to: Endpoint): void {
    const advert = this.#write(Math.max(0, this.#sequence - 1));
    if (advert !== undefined) this.#context.transmitTo(link, to, advert.type, advert.bytes);
  }

  #send(): void {
    this.#intervalMs = this.#context.intervalMs;
    const advert = this.#write(this.#sequence++);
    const news = this.#hasNews ? "news" : "regular";
    this.#hasNews = false;
    if (advert === undefined) return;
    // A goodbye that is missed counts as a crash.
    const what = this.#goodbyesLeft === undefined ? news : "last";
    const isForAll = this.#isRound() || !this.#context.isQuiet || this.#isForAll || what === "last";
    this.#isForAll = false;
    const ahead = sentriesToPace(this.#context);
    if (ahead.length > 0) this.#context.sendToEach(ahead, advert.type, advert.bytes);
    if (isForAll) this.#context.broadcast(advert.type, advert.bytes, what);
    else this.#sendToListeners(advert.type, advert.bytes);
  }

  #sendToListeners(type: number, bytes: Uint8Array): void {
    const listeners = listenersOf(this.#context);
    this.#context.sendToEach(listeners, type, bytes);
    // Its word that it hears this node may be lost, and its round is far. A ping has it say so again.
    for (const peer of listeners) {
      if (peer.duty === "quiet" && this.#context.now >= peer.toldUntil) this.#context.ping(peer);
    }
  }

  /** Nodes that started together take turns. */
  #isRound(): boolean {
    const { now, rank, config } = this.#context;
    const before = this.#round;
    this.#round = Math.floor(now / roundMs(this.#context) + rank / config.nodes.length);
    return this.#round !== before;
  }

  #write(sequence: number): ReturnType<AdvertWriter["write"]> | undefined {
    if (this.#body === undefined) return undefined;
    if (this.#hasNews || this.#context.contentChanged) this.#listHeard();
    const { config, isQuiet } = this.#context;
    return this.#writer.write({
      kind: "advert",
      sequence,
      intervalMs: this.#intervalMs,
      leaving: this.#goodbyesLeft !== undefined,
      stuck: this.#context.isStuck,
      ...(config.hasSentries && { duty: isQuiet ? "quiet" : "sentry" }),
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
