import { deserialize, serialize } from "node:v8";

/**
 * An ordered, lock-free message queue between two threads, in shared memory.
 *
 * `postMessage` wakes the receiver while holding the lock of its queue. A real-time receiver preempts the sender and
 * then blocks on that lock until the sender runs again, which delays heartbeats on a busy host.
 */

/** A power of two. Larger messages are written in parts. */
const BYTES = 1 << 18;
const HEADER_BYTES = 16;
const LENGTH_BYTES = 4;

/** Counters in the header: bytes written and read so far, and whether the reader was woken. */
const WRITTEN = 0;
const READ = 1;
const WOKEN = 2;

/** The delay before writing again to a full queue. */
const RETRY_MS = 1;

export function threadMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(HEADER_BYTES + BYTES);
}

export class ThreadWriter {
  readonly #counters: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #wake: () => void;
  /** Data that did not fit into the queue yet. */
  #waiting: Uint8Array[] = [];
  #retry: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `wake` notifies the reader of new data. */
  constructor(memory: SharedArrayBuffer, wake: () => void) {
    this.#counters = new Int32Array(memory, 0, HEADER_BYTES / 4);
    this.#bytes = new Uint8Array(memory, HEADER_BYTES);
    this.#wake = wake;
  }

  write(message: unknown): void {
    if (this.#isClosed) return;
    const body = serialize(message);
    const length = new Uint8Array(LENGTH_BYTES);
    new DataView(length.buffer).setUint32(0, body.length);
    this.#waiting.push(length, body);
    if (this.#retry === undefined) this.#copy();
  }

  /** Drops all pending and later messages. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
    this.#waiting = [];
  }

  #copy(): void {
    this.#retry = undefined;
    let written = Atomics.load(this.#counters, WRITTEN);
    // The counters wrap around, and so does their difference.
    let room = BYTES - ((written - Atomics.load(this.#counters, READ)) | 0);
    while (room > 0 && this.#waiting.length > 0) {
      const part = this.#waiting[0]!;
      const begin = written & (BYTES - 1);
      const taken = part.subarray(0, Math.min(room, BYTES - begin));
      this.#bytes.set(taken, begin);
      if (taken.length === part.length) this.#waiting.shift();
      else this.#waiting[0] = part.subarray(taken.length);
      written = (written + taken.length) | 0;
      room -= taken.length;
    }
    Atomics.store(this.#counters, WRITTEN, written);
    if (Atomics.exchange(this.#counters, WOKEN, 1) === 0) this.#wake();
    if (this.#waiting.length > 0) this.#retry = setTimeout(() => this.#copy(), RETRY_MS);
  }
}

export class ThreadReader {
  readonly #counters: Int32Array;
  readonly #bytes: Uint8Array;
  /** The length of a partly received message. */
  #length: number | undefined;
  #parts: Uint8Array[] = [];
  #size = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#counters = new Int32Array(memory, 0, HEADER_BYTES / 4);
    this.#bytes = new Uint8Array(memory, HEADER_BYTES);
  }

  /** The messages that have arrived since the last call. */
  take(): unknown[] {
    const messages: unknown[] = [];
    Atomics.store(this.#counters, WOKEN, 0);
    for (let next = this.#next(); next !== undefined; next = this.#next())
      messages.push(next.value);
    return messages;
  }

  #next(): { readonly value: unknown } | undefined {
    if (this.#length === undefined) {
      const length = this.#collect(LENGTH_BYTES);
      if (length === undefined) return undefined;
      this.#length = new DataView(length.buffer).getUint32(0);
    }
    const body = this.#collect(this.#length);
    if (body === undefined) return undefined;
    this.#length = undefined;
    return { value: deserialize(body) };
  }

  /** Returns the next `wanted` bytes, or undefined until all have arrived. */
  #collect(wanted: number): Uint8Array<ArrayBuffer> | undefined {
    let read = Atomics.load(this.#counters, READ);
    let ready = (Atomics.load(this.#counters, WRITTEN) - read) | 0;
    while (ready > 0 && this.#size < wanted) {
      const begin = read & (BYTES - 1);
      const length = Math.min(ready, wanted - this.#size, BYTES - begin);
      this.#parts.push(this.#bytes.slice(begin, begin + length));
      this.#size += length;
      read = (read + length) | 0;
      ready -= length;
    }
    Atomics.store(this.#counters, READ, read);
    if (this.#size < wanted) return undefined;
    const all = new Uint8Array(wanted);
    let end = 0;
    for (const part of this.#parts) {
      all.set(part, end);
      end += part.length;
    }
    this.#parts = [];
    this.#size = 0;
    return all;
  }
}
