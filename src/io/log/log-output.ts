import { fstatSync, writeSync } from "node:fs";
import { Socket } from "node:net";

/** The number of bytes buffered for a slow reader. Further lines are dropped and counted. */
const WAITING_MAX = 1024 * 1024;

/** Called with the number of lost lines when writing works again. */
export type LossListener = (lines: number, cause: string) => void;

/**
 * Writes the log to a file, terminal, pipe or the journal's socket. Lines are written immediately
 * if possible, so that the last one before a crash is kept. A stalled reader or a full disk loses
 * lines but never blocks the daemon.
 */
export class LogOutput {
  readonly #fd: number;
  readonly #onLoss: LossListener;
  #stream: Socket | undefined;
  #lost = 0;
  #cause = "";

  constructor(fd: number, onLoss: LossListener) {
    this.#fd = fd;
    this.#onLoss = onLoss;
    this.#stream = openStream(fd);
    this.#stream?.on("error", () => {
      this.#stream = undefined;
    });
  }

  write(text: string): void {
    const problem = this.#write(text);
    if (problem !== undefined) {
      this.#lost += 1;
      this.#cause = problem;
    } else if (this.#lost > 0) {
      const lines = this.#lost;
      this.#lost = 0;
      this.#onLoss(lines, this.#cause);
    }
  }

  /** Returns the reason for a failure. */
  #write(text: string): string | undefined {
    if (this.#stream !== undefined) {
      if (this.#stream.writableLength > WAITING_MAX) return "nobody read it";
      this.#stream.write(text);
      return undefined;
    }
    try {
      const bytes = Buffer.from(text);
      for (let done = 0; done < bytes.length;) done += writeSync(this.#fd, bytes, done);
      return undefined;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code ?? String(error);
    }
  }
}

/** A Socket makes the descriptor non-blocking, writes immediately and buffers the remainder. */
function openStream(fd: number): Socket | undefined {
  try {
    const kind = fstatSync(fd);
    if (!kind.isFIFO() && !kind.isSocket()) return undefined;
    const stream = new Socket({ fd, readable: false, writable: true });
    stream.unref();
    return stream;
  } catch {
    return undefined;
  }
}
