import type { Millis } from "../../core/units.ts";
import type { Endpoint } from "../../messaging/peers/messaging-context.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import { ArbiterSealer } from "../../wire/arbiter-frame.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { randomSeed } from "../../wire/seal.ts";
import { LEAST_TRIAL_BYTES, openTrial, sealTrial, type TrialWord } from "../../wire/trial-frame.ts";
import { TrialSocket } from "./trial-socket.ts";
import { groupOn } from "./udp-link.ts";

/** How long to wait for the answer to a reverse trial. */
const BACK_MS: Millis = 1_000;
/** The limit of concurrent reverse trials. */
const BACKS_MAX = 32;
/** A sender whose frames can't be read gets a reply no more often than this. */
const UNREADABLE_EVERY_MS: Millis = 50;

export interface TrialResponderOptions {
  readonly config: MessagingConfig;
  readonly keys: readonly ClusterKey[];
  /** Sends from the cluster's port. */
  readonly send: (link: number, to: Endpoint, bytes: Uint8Array) => void;
}

type Try = Extract<TrialWord, { word: "try" }>;

/** Answers network trials (see `TrialWord`), independently of the messaging machine. */
export class TrialResponder {
  readonly #send: TrialResponderOptions["send"];
  readonly #sealer = new ArbiterSealer(randomSeed());
  readonly #backs = new Set<TrialSocket>();
  #config: MessagingConfig;
  #keys: readonly ClusterKey[];
  #unreadableAt = Number.NEGATIVE_INFINITY;
  /** The time of the last trial received. */
  triedAt = Number.NEGATIVE_INFINITY;

  constructor({ config, keys, send }: TrialResponderOptions) {
    this.#config = config;
    this.#keys = keys;
    this.#send = send;
  }

  configure(config: MessagingConfig): void {
    this.#config = config;
  }

  setKeys(keys: readonly ClusterKey[]): void {
    this.#keys = keys;
  }

  /** Handles a trial frame; returns false for other frames. */
  take(link: number, from: Endpoint, bytes: Uint8Array): boolean {
    const word = openTrial(bytes, this.#config.cluster, this.#keys);
    if (word === undefined) return false;
    const now = performance.now();
    if (word.word === "try" && word.from !== this.#config.self) {
      this.triedAt = now;
      this.#answer(link, from, word, bytes.length);
    } else if (word.word === "unreadable" && bytes.length >= LEAST_TRIAL_BYTES) {
      if (now - this.#unreadableAt < UNREADABLE_EVERY_MS) return true;
      this.#unreadableAt = now;
      this.#say(link, from, { word: "unreadable" });
    }
    return true;
  }

  close(): void {
    for (const socket of this.#backs) socket.close();
    this.#backs.clear();
  }

  #answer(link: number, from: Endpoint, { id, from: name, way, back }: Try, bytes: number): void {
    const { self, nodes, port, group } = this.#config;
    const asker = nodes.find((node) => node.name === name);
    const knows = asker !== undefined;
    this.#say(link, from, { word: "heard", id, node: self, wall: Date.now(), knows });
    const there = asker?.addresses[link];
    const own = nodes.find((node) => node.name === self)?.addresses[link];
    if (!back || there === undefined || own === undefined) return;
    const to = { address: way === "group" ? groupOn(own, group) : there, port: port + link };
    this.#tryBack(own, to, { word: "try", id, from: self, way, back: false }, bytes, (node) => {
      if (node === name) this.#say(link, from, { word: "back", id, node: self });
    });
  }

  #tryBack(
    address: string,
    to: Endpoint,
    word: Try,
    bytes: number,
    onHeard: (node: string) => void,
  ): void {
    const { cluster } = this.#config;
    const key = this.#keys[0];
    if (key === undefined || this.#backs.size >= BACKS_MAX) return;
    const socket = new TrialSocket({
      address,
      onBytes: (answer) => {
        const heard = openTrial(answer, cluster, this.#keys);
        if (heard?.word === "heard" && heard.id === word.id) onHeard(heard.node);
      },
      // The requesting node notices that no confirmation arrives.
      onError: () => undefined,
    });
    this.#backs.add(socket);
    socket.send(sealTrial(this.#sealer, key, cluster, word, bytes), to);
    setTimeout(() => {
      this.#backs.delete(socket);
      socket.close();
    }, BACK_MS).unref();
  }

  #say(link: number, to: Endpoint, word: TrialWord): void {
    const key = this.#keys[0];
    if (key === undefined) return;
    this.#send(link, to, sealTrial(this.#sealer, key, this.#config.cluster, word));
  }
}
