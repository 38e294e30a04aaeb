import { note } from "../core/note.ts";
import { earliest } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import type { Advertiser } from "./advertiser.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerWatch } from "./peer-watch.ts";
import type { RemotePeer } from "./remote-peer.ts";
import { leads, NEWS_INTERVALS, SENTRIES, sentriesOf } from "./sentries.ts";
import { SentryCover } from "./sentry-cover.ts";

/** Why a node must be a sentry, and after how many intervals the first and the last one by name act on it. */
const NEEDS = {
  "it is the DC": [0, 0],
  "its main loop hangs": [0, 0],
  "it cannot rely on others": [0, 0],
  // Within the time that a lost node has to let go.
  "it hears more than the sentries": [0.25, 0.75],
  "it hears less than the sentries": [NEWS_INTERVALS, 3 * NEWS_INTERVALS],
  "sentries are lacking": [NEWS_INTERVALS, 3 * NEWS_INTERVALS],
} as const;

type Need = keyof typeof NEEDS;

/** The same, counted back from when the last sentry would be given up. */
const BEFORE_LAST_LOSS = [-0.35, -0.15] as const;

/** Who was needed as a sentry stays one for so many intervals: longer than any verdict takes. */
const DUTY_INTERVALS = 5;

/** Whether this node is a sentry or quiet: rules 1, 4 and 6 of `sentries.ts`. */
export class SentryDuty {
  readonly #context: MessagingContext;
  readonly #advertiser: Advertiser;
  readonly #cover: SentryCover;
  #needs = new Map<Need, Instant>();
  #calledAt: Instant = Number.NEGATIVE_INFINITY;
  #reviewAt: Instant | undefined;

  constructor(context: MessagingContext, watch: PeerWatch, advertiser: Advertiser) {
    this.#context = context;
    this.#advertiser = advertiser;
    this.#cover = new SentryCover(context, watch);
  }

  get nextDeadline(): Instant | undefined {
    return this.#reviewAt;
  }

  /** Called at the end of each step, before what is due is advertised. */
  settle(): void {
    const { now, isQuiet, config, hearingChanged } = this.#context;
    if (isQuiet) {
      if (hearingChanged || now >= (this.#reviewAt ?? Number.POSITIVE_INFINITY)) this.#review();
    } else if (config.hasSentries && this.#advertiser.isDue && this.#mayBeQuiet()) {
      this.#context.isQuiet = true;
      this.#advertiser.tellAll();
      this.#review();
    }
    if (this.#context.hearingChanged) this.#context.listeners = undefined;
    this.#context.hearingChanged = false;
    this.#context.mustSpeak = false;
  }

  #mayBeQuiet(): boolean {
    const { now, self, intervalMs, isDc } = this.#context;
    if (isDc || now < this.#calledAt + DUTY_INTERVALS * intervalMs) return false;
    // Each relies on those before it only, so no two become quiet for each other.
    const all = sentriesOf(this.#context);
    const first = all.filter(
      ({ name, advert, detector }) =>
        (name < self || leads(name, advert)) && now < detector.suspectAt,
    );
    if (first.length < SENTRIES) return false;
    // Of many nodes that start together, each has yet to meet one or another.
    const isNew = this.#calledAt === Number.NEGATIVE_INFINITY;
    const needs = this.#needsNow(first, all);
    if (needs.some((need) => !isNew || need !== "it hears less than the sentries")) return false;
    // Quiet, it speaks to their addresses, which the group may reach though nothing else does.
    const unproven = first.slice(0, SENTRIES).filter((peer) => peer.answeredAt <= this.#calledAt);
    for (const peer of unproven) this.#context.ping(peer);
    return unproven.length === 0;
  }

  #review(): void {
    const { now } = this.#context;
    const sentries = sentriesOf(this.#context);
    if (sentries.length > 0) this.#cover.update(sentries);
    const needs = this.#needsNow(sentries, sentries);
    this.#needs = new Map(needs.map((need) => [need, this.#needs.get(need) ?? now]));
    // Each further sentry costs all nodes time, and lack of time may be the cause.
    const patience = Math.max(1, sentries.length / SENTRIES);
    const calls = new Map<string, Instant>();
    for (const [need, since] of this.#needs) {
      const waitMs = this.#turn(0, NEEDS[need]);
      calls.set(need, since + waitMs * (need === "it hears less than the sentries" ? patience : 1));
    }
    if (sentries.every(({ detector }) => now >= detector.suspectAt)) {
      calls.set("the sentries are silent", this.#turn(this.#lastLoss(sentries), BEFORE_LAST_LOSS));
    }
    const due = [...calls].find(([, at]) => at <= now);
    if (needs.includes("it hears less than the sentries")) this.#seekMissed(sentries);
    if (due !== undefined) this.#becomeSentry(sentries, due[0]);
    else this.#reviewAt = earliest([...calls.values(), this.#lastNewsEnds()]);
  }

  /** They answer a node that says it does not hear them. */
  #seekMissed(sentries: readonly RemotePeer[]): void {
    const { peers, now, intervalMs } = this.#context;
    for (const peer of peers.values()) {
      if (isMissed(peer, sentries)) peer.toldUntil = now + NEWS_INTERVALS * intervalMs;
    }
    this.#context.listeners = undefined;
  }

  #becomeSentry(sentries: readonly RemotePeer[], reason: string): void {
    this.#context.isQuiet = false;
    this.#calledAt = this.#context.now;
    this.#reviewAt = undefined;
    this.#needs.clear();
    this.#cover.end(sentries);
    this.#advertiser.tellAll();
    this.#context.emit(note("debug", "sentry", `this node watches all others now: ${reason}`));
  }

  /** `relied`: those of all sentries that may speak for this node. */
  #needsNow(relied: readonly RemotePeer[], all: readonly RemotePeer[]): Need[] {
    const { now, config, isDc, isStuck, mustSpeak } = this.#context;
    if (isDc) return ["it is the DC"];
    // Sentries do not list it any more: all have to hear by themselves that it still lives.
    if (isStuck) return ["its main loop hangs"];
    const peers = [...this.#context.peers.values()];
    const up = peers.filter(({ status }) => status === "up");
    if (!config.hasSentries || mustSpeak || up.some(({ duty }) => duty === undefined)) {
      return ["it cannot rely on others"];
    }
    const needs: Need[] = relied.length < SENTRIES ? ["sentries are lacking"] : [];
    const heard = up.filter((peer) => now >= this.#newsEnds(peer) && now < peer.detector.suspectAt);
    const others = all.filter((sentry) => heard.includes(sentry));
    const speaksForUs = (sentry: RemotePeer): boolean =>
      heard.every((peer) => peer === sentry || sentry.hears.has(peer.name)) &&
      others.every((other) => other === sentry || other.hears.has(sentry.name));
    if (!relied.some(speaksForUs)) needs.push("it hears more than the sentries");
    if (peers.some((peer) => isMissed(peer, all))) needs.push("it hears less than the sentries");
    return needs;
  }

  /** Until then others may not have said yet that they hear it too. */
  #newsEnds({ upAt }: RemotePeer): Instant {
    return upAt + NEWS_INTERVALS * this.#context.intervalMs;
  }

  #lastNewsEnds(): Instant | undefined {
    const { peers, now } = this.#context;
    const last = Math.max(...[...peers.values()].map((peer) => this.#newsEnds(peer)));
    return last > now ? last : undefined;
  }

  #lastLoss(sentries: readonly RemotePeer[]): Instant {
    const { now } = this.#context;
    const deadAt = (peer: RemotePeer): Instant =>
      peer.detector.deadlines(now, this.#context.surroundings(peer)).deadAt;
    return Math.max(...sentries.map(deadAt));
  }

  /** When it is this node's turn. The first few are far apart, since mostly they are enough. */
  #turn(since: Instant, [first, last]: readonly [number, number]): Instant {
    const { peers, self, intervalMs } = this.#context;
    const before = [...peers.values()].filter(
      ({ name, status, duty }) => name < self && status === "up" && duty === "quiet",
    );
    const share = Math.log(1 + before.length) / Math.log(2 + peers.size);
    return since + (first + share * (last - first)) * intervalMs;
  }
}

function isMissed({ status, name }: RemotePeer, sentries: readonly RemotePeer[]): boolean {
  return (
    (status === "down" || status === "unknown") && sentries.some(({ hears }) => hears.has(name))
  );
}
