import { createSocket, type Socket } from "node:dgram";
import { isIPv6 } from "node:net";
import type { RegisterRequest, TieBreakerAnswer } from "../../model/cluster/vote-register.ts";
import {
  ArbiterSealer,
  arbiterClusterId,
  openArbiterFrame,
  parseArbiterReply,
} from "../../wire/arbiter-frame.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { randomSeed } from "../../wire/seal.ts";

export interface ArbiterClientOptions {
  readonly cluster: string;
  readonly node: string;
  /** ADDRESS:PORT or [ADDRESS]:PORT. */
  readonly place: string;
  /** The first key seals requests; all are accepted in replies. */
  readonly keys: readonly ClusterKey[];
}

/** The request timeout. By then the state machine has already retried. */
const GIVE_UP_MS = 2_000;

/** Queries an arbiter with one datagram each way. The caller is responsible for retries. */
export class ArbiterClient {
  readonly #options: ArbiterClientOptions;
  readonly #sealer = new ArbiterSealer(randomSeed());
  readonly #pending = new Map<string, (answer: TieBreakerAnswer) => void>();
  #socket: Socket | undefined;

  constructor(options: ArbiterClientOptions) {
    this.#options = options;
  }

  /** Resolves with the answer, or with `failed`; never rejects. */
  ask(request: RegisterRequest): Promise<TieBreakerAnswer> {
    const { cluster, node, place, keys } = this.#options;
    const [key] = keys;
    if (key === undefined) return Promise.resolve({ kind: "failed", detail: "there is no key" });
    const token = `${randomSeed().toString(36)}${randomSeed().toString(36)}`;
    const frame = this.#sealer.seal("request", key, cluster, { cluster, node, token, request });
    return new Promise((resolve) => {
      const done = (answer: TieBreakerAnswer): void => {
        clearTimeout(timer);
        this.#pending.delete(token);
        resolve(answer);
      };
      const timer = setTimeout(() => done({ kind: "failed", detail: "no answer" }), GIVE_UP_MS);
      timer.unref();
      this.#pending.set(token, done);
      const { host, port } = splitHostPort(place);
      this.#open(host).send(frame, port, host, (error) => {
        if (error !== null) done({ kind: "failed", detail: error.message });
      });
    });
  }

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  #open(host: string): Socket {
    if (this.#socket !== undefined) return this.#socket;
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    this.#socket = socket;
    socket.on("message", (bytes) => this.#onReply(bytes));
    socket.on("error", () => {
      // The next request opens a new socket.
      socket.close();
      if (this.#socket === socket) this.#socket = undefined;
    });
    socket.unref();
    return socket;
  }

  #onReply(bytes: Uint8Array): void {
    const { cluster, keys } = this.#options;
    const id = arbiterClusterId(cluster);
    const body = openArbiterFrame("reply", bytes, (other) => (other === id ? keys : []));
    const reply = parseArbiterReply(body);
    if (reply === undefined) return;
    this.#pending.get(reply.token)?.({ kind: "register", state: reply.state });
  }
}

/** Splits `ADDRESS:PORT` or `[ADDRESS]:PORT`. */
export function splitHostPort(place: string): { readonly host: string; readonly port: number } {
  const at = place.lastIndexOf(":");
  return { host: place.slice(0, at).replace(/^\[|\]$/g, ""), port: Number(place.slice(at + 1)) };
}
