import { createSocket, type Socket } from "node:dgram";
import type { Millis } from "../../core/units.ts";
import type { HostProbeAnswered } from "../../messaging/peers/host-probes.ts";
import type { HostProbe } from "../../messaging/peers/messaging-context.ts";
import type { HostAnswer } from "../../messaging/peers/remote-peer.ts";
import { familyOf } from "./udp-link.ts";

/** The base port of traceroute(8): nothing listens on it, and firewalls that allow traceroute pass it. */
export const HOST_PROBE_PORT = 33434;

/** An answer that takes longer is of no use at any usual interval. */
const ANSWER_WITHIN_MS: Millis = 1_000;

const NOTHING = new Uint8Array(0);

/**
 * Checks whether another host's kernel is running (`host-probes.ts`). A kernel answers a datagram
 * to a closed port with ICMP "port unreachable" (RFC 1122 §4.1.3.1), which only a connected socket
 * receives, as ECONNREFUSED (Linux, net/ipv4/udp.c, __udp4_lib_err). Nothing here throws: a failed
 * probe counts as unanswered.
 */
export class HostProber {
  readonly #onAnswer: (answered: HostProbeAnswered) => void;
  readonly #open = new Map<Socket, NodeJS.Timeout>();

  constructor(onAnswer: (answered: HostProbeAnswered) => void) {
    this.#onAnswer = onAnswer;
  }

  /** Probes the daemon's port first, in case the host's ICMP rate limit allows only one answer. */
  probeHost(from: string, { node, to, bytes, asksHost }: HostProbe): void {
    const tell = (answer: HostAnswer) => () =>
      this.#onAnswer({ kind: "host-probe-answered", node, answer });
    this.#ask(from, to, bytes, tell("no-daemon"));
    if (asksHost)
      this.#ask(from, { address: to.address, port: HOST_PROBE_PORT }, NOTHING, tell("runs"));
  }

  /** Stops this host from answering host probes for `forMs`, as if its cable were unplugged. */
  hide(addresses: readonly string[], forMs: Millis): void {
    for (const address of addresses) {
      const socket = this.#socket(address, forMs);
      socket.on("error", () => this.#close(socket));
      socket.bind({ address, port: HOST_PROBE_PORT, exclusive: true });
    }
  }

  close(): void {
    for (const socket of this.#open.keys()) this.#close(socket);
  }

  #ask(from: string, to: HostProbe["to"], bytes: Uint8Array, onRefused: () => void): void {
    const socket = this.#socket(from, ANSWER_WITHIN_MS);
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (this.#close(socket) && code === "ECONNREFUSED") onRefused();
    });
    // A local firewall that rejects the datagram fails the send, then forges an answer that must be
    // ignored.
    const onSent = (error: Error | null): void => {
      if (error !== null) this.#close(socket);
    };
    socket.bind({ address: from, port: 0, exclusive: true }, () => {
      socket.connect(to.port, to.address, (error?: Error) => {
        if (error !== undefined) this.#close(socket);
        else if (this.#open.has(socket)) socket.send(bytes, onSent);
      });
    });
  }

  #socket(address: string, lifeMs: Millis): Socket {
    const family = familyOf(address);
    const socket = createSocket({
      type: family === 4 ? "udp4" : "udp6",
      lookup: (host, _options, callback) => callback(null, host, family),
    });
    this.#open.set(
      socket,
      setTimeout(() => this.#close(socket), lifeMs),
    );
    return socket;
  }

  /** Returns false if the socket was already closed. */
  #close(socket: Socket): boolean {
    clearTimeout(this.#open.get(socket));
    if (!this.#open.delete(socket)) return false;
    socket.close();
    return true;
  }
}
