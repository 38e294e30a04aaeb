import { createSocket, type Socket } from "node:dgram";
import { isIPv6 } from "node:net";
import type { Endpoint } from "../../messaging/peers/messaging-context.ts";
import { interfaceOf } from "./udp-link.ts";

export interface TrialSocketOptions {
  /** This node's address on the link. */
  readonly address: string;
  /** The endpoint to connect to. Absent for multicast and for reverse trials. */
  readonly peer?: Endpoint;
  readonly onBytes: (bytes: Uint8Array) => void;
  /**
   * Receives the error code. Only a socket with a `peer` learns of rejections by a host or firewall
   * (udp(7)).
   */
  readonly onError: (code: string) => void;
}

/** A socket on an ephemeral port, for a trial in either direction. */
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

  /** Sends to `to`, or by default to the peer. */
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
