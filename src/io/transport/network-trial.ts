import type { Millis } from "../../core/units.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import { ArbiterSealer } from "../../wire/arbiter-frame.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { randomSeed } from "../../wire/seal.ts";
import { LEAST_TRIAL_BYTES, openTrial, sealTrial, type TrialWay } from "../../wire/trial-frame.ts";
import { HOST_PROBE_PORT } from "./host-prober.ts";
import { TrialSocket } from "./trial-socket.ts";
import { groupOn } from "./udp-link.ts";

/** Single frames can be lost, so this many are sent before a path counts as blocked. */
const TIMES = 10;
const EVERY_MS: Millis = 150;
/** How long to wait after the last frame. */
const LATE_MS: Millis = 500;

/** The precision of the search for the largest datagram. */
const GRAIN_BYTES = 32;

/** The result of sending frames of one kind. */
export interface Attempt {
  /** The node that answered, its clock offset, and whether its definition contains this node. */
  readonly heard?: { readonly node: string; readonly offsetMs: Millis; readonly knows: boolean };
  /** A trial in the reverse direction also arrived. */
  readonly isBack: boolean;
  /** The peer answered, but one side cannot read the other's frames. */
  readonly isUnreadable: boolean;
  /** The socket error, such as ECONNREFUSED, EHOSTUNREACH or EPERM. */
  readonly error?: string;
}

/** The results for one link to one node. */
export interface LinkTrial {
  readonly small: Attempt;
  /** The largest datagram size that passes both ways. Set only if the configured size does not. */
  readonly largest?: number;
  /** Absent if the peer does not answer or multicast is not used. */
  readonly group?: Attempt;
  /** Absent if the link does not work in both directions. */
  readonly answersHostProbe?: boolean;
}

export interface TrialOptions {
  readonly config: MessagingConfig;
  readonly keys: readonly ClusterKey[];
  readonly peer: string;
  readonly link: number;
}

/** Tests one link to one node in both directions: with small datagrams, large datagrams and multicast. */
export async function tryLink(options: TrialOptions): Promise<LinkTrial> {
  const { maxDatagram, transport } = options.config;
  const attempt = (way: TrialWay, bytes: number) => new Exchange(options, way, bytes).result();
  const small = await attempt("address", LEAST_TRIAL_BYTES);
  if (small.heard === undefined || !small.isBack) return { small };
  const passes = async (bytes: number) => (await attempt("address", bytes)).isBack;
  const [isWhole, group, answersHostProbe] = await Promise.all([
    passes(maxDatagram),
    transport === "multicast" ? attempt("group", LEAST_TRIAL_BYTES) : undefined,
    tryHostProbe(options),
  ]);
  const seen = { small, answersHostProbe, ...(group === undefined ? {} : { group }) };
  if (isWhole) return seen;
  let [largest, tooLarge] = [LEAST_TRIAL_BYTES, maxDatagram];
  while (tooLarge - largest > GRAIN_BYTES) {
    const middle = Math.floor((largest + tooLarge) / 2);
    if (await passes(middle)) largest = middle;
    else tooLarge = middle;
  }
  return { ...seen, largest };
}

/** Whether the peer's kernel answers a host probe. The attempts outlast Linux's ICMP rate limit of one per second. */
function tryHostProbe(options: TrialOptions): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (isAnswered: boolean): void => {
      clearInterval(repeat);
      clearTimeout(timeout);
      socket.close();
      resolve(isAnswered);
    };
    const socket = new TrialSocket({
      address: addressOf(options, options.config.self),
      peer: { address: addressOf(options, options.peer), port: HOST_PROBE_PORT },
      onBytes: () => undefined,
      onError: (code) => finish(code === "ECONNREFUSED"),
    });
    const repeat = setInterval(() => socket.send(new Uint8Array(0)), EVERY_MS);
    const timeout = setTimeout(() => finish(false), TIMES * EVERY_MS + LATE_MS);
  });
}

function addressOf({ config, link }: TrialOptions, name: string): string {
  return config.nodes.find((node) => node.name === name)?.addresses[link] ?? "";
}

let ids = randomSeed() % 2 ** 32;

/** Sends frames of one kind to one node until all expected answers arrive or the time is up. */
class Exchange {
  readonly #options: TrialOptions;
  readonly #id = ids++;
  readonly #isGroup: boolean;
  readonly #socket: TrialSocket;
  readonly #frame: () => Uint8Array;
  readonly #sentAt: number[] = [];
  #attempt: Attempt = { isBack: false, isUnreadable: false };
  #done: (() => void) | undefined;

  constructor(options: TrialOptions, way: TrialWay, bytes: number) {
    this.#options = options;
    const { config, keys, peer, link } = options;
    const port = config.port + link;
    const own = addressOf(options, config.self);
    this.#isGroup = way === "group";
    const to = {
      address: this.#isGroup ? groupOn(own, config.group) : addressOf(options, peer),
      port,
    };
    const sealer = new ArbiterSealer(randomSeed());
    const word = { word: "try", id: this.#id, from: config.self, way, back: true } as const;
    this.#socket = new TrialSocket({
      address: own,
      ...(!this.#isGroup && { peer: to }),
      onBytes: (answer) => this.#answered(answer),
      onError: (error) => this.#update({ error }),
    });
    this.#frame = () => sealTrial(sealer, keys[0]!, config.cluster, word, bytes);
    this.#send = () => {
      this.#sentAt.push(Date.now());
      this.#socket.send(this.#frame(), this.#isGroup ? to : undefined);
    };
  }

  readonly #send: () => void;

  async result(): Promise<Attempt> {
    const done = new Promise<void>((resolve) => {
      this.#done = resolve;
    });
    this.#send();
    const timer = setInterval(() => {
      if (this.#sentAt.length < TIMES) this.#send();
    }, EVERY_MS);
    const end = setTimeout(() => this.#done?.(), TIMES * EVERY_MS + LATE_MS);
    await done;
    clearInterval(timer);
    clearTimeout(end);
    this.#socket.close();
    return this.#attempt;
  }

  #answered(bytes: Uint8Array): void {
    const { config, keys, peer } = this.#options;
    const word = openTrial(bytes, config.cluster, keys);
    if (word?.word === "unreadable" && !this.#isGroup) this.#update({ isUnreadable: true });
    if (word?.word !== "heard" && word?.word !== "back") return;
    // All nodes answer to the group.
    if (word.id !== this.#id || (this.#isGroup && word.node !== peer)) return;
    if (word.word === "back") this.#update({ isBack: true });
    else if (this.#attempt.heard === undefined) this.#heard(word);
  }

  #heard({ node, wall, knows }: { node: string; wall: number; knows: boolean }): void {
    const now = Date.now();
    // The answer may be to an earlier frame, which makes the offset wrong by at most the time
    // between the frames.
    const offsetMs = wall - (now + (this.#sentAt.at(-1) ?? now)) / 2;
    this.#update({ heard: { node, offsetMs, knows } });
  }

  #update(news: Partial<Attempt>): void {
    this.#attempt = { ...this.#attempt, ...news };
    const { heard, isBack, isUnreadable } = this.#attempt;
    if ((heard !== undefined && isBack) || isUnreadable) this.#done?.();
  }
}
