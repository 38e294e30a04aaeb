import { createSocket, type Socket } from "node:dgram";
import { isIPv6 } from "node:net";
import type { Endpoint } from "../../messaging/peers/messaging-context.ts";
import { interfaceOf } from "./udp-link.ts";

export interface TrialSocketOptions {
  /** This node's address on the link. */
  readonly address: string;
  /** The only one that is sent to; absent: the multicast group, or the node that asked. */
  readonly peer?: Endpoint;
  readonly onBytes: (bytes: Uint8Array) => void;
  /** By its code. What a peer or a firewall refuses is only reported to a socket with a `peer` (udp(7)). */
  readonly onError: (code: string) => void;
}

/** A socket with a port of its own, for a trial or its way back. */
export class TrialSocket {
  readonly #options: TrialSocketOptions;
  readonly #socket: Socket;
  readonly #ready: Promise<void>;
  #isClosed = false;

  constructor(options: TrialSocketOptions) {
    this.#options = options;
    const { address, peer, onBytes } = options;
    const bare = address.split("%")[0] ?? "";
    this.#socket = createSocket(isIPv6(bare) ? "udp6" : "udp4");
    this.#socket.on("message", (bytes) => onBytes(bytes));
    this.#socket.on("error", (error) => this.#failed(error));
    this.#ready = new Promise((resolve) => {
      this.#socket.bind({ address, port: 0, exclusive: true }, () => {
        if (peer === undefined) {
          this.#speakToGroup(address);
          resolve();
        } else this.#socket.connect(peer.port, peer.address, () => resolve());
      });
    });
  }

  /** To the peer, or where it says. */
  send(bytes: Uint8Array, to?: Endpoint): void {
    void this.#ready.then(() => {
      if (this.#isClosed) return;
      const sent = (error: Error | null): void => {
        if (error !== null) this.#failed(error);
      };
      if (to === undefined) this.#socket.send(bytes, sent);
      else this.#socket.send(bytes, to.port, to.address, sent);
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#socket.close();
  }

  #speakToGroup(address: string): void {
    try {
      this.#socket.setMulticastTTL(1);
      this.#socket.setMulticastInterface(interfaceOf(address));
    } catch (error) {
      this.#failed(error as Error);
    }
  }

  #failed(error: Error): void {
    if (!this.#isClosed) this.#options.onError((error as NodeJS.ErrnoException).code ?? "");
  }
}
