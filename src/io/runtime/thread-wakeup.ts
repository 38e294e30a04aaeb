import { createSocket, type Socket } from "node:dgram";

/** An empty datagram on the loopback interface: the kernel wakes the receiver without a lock of this process. */
const NOTHING = new Uint8Array(0);
const LOOPBACK = "127.0.0.1";

/** Wakes a thread of this process that listens with `answerDoorbell`. */
export class Doorbell {
  readonly #port: number;
  readonly #socket: Socket;

  constructor(port: number, onError: () => void) {
    this.#port = port;
    const lookup = (
      address: string,
      _options: unknown,
      done: (error: null, address: string, family: number) => void,
    ): void => done(null, address, 4);
    this.#socket = createSocket({ type: "udp4", lookup });
    this.#socket.unref();
    this.#socket.on("error", onError);
  }

  ring(): void {
    this.#socket.send(NOTHING, this.#port, LOOPBACK);
  }

  close(): void {
    this.#socket.close();
  }
}

/** Listens for wake-ups, and returns a function that stops listening. Stray datagrams are harmless. */
export function answerDoorbell(onRing: () => void, onReady: (port: number) => void): () => void {
  const socket = createSocket("udp4");
  // Without a loopback interface the sender falls back to `postMessage`.
  socket.on("error", () => undefined);
  socket.on("message", onRing);
  socket.bind(0, LOOPBACK, () => onReady(socket.address().port));
  return () => socket.close();
}
