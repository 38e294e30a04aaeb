import { fstatSync, writeSync } from "node:fs";
import { Socket } from "node:net";

/** What may wait for a reader that has fallen behind; what comes after is lost, and counted. */
const WAITING_MAX = 1024 * 1024;

/** Called once lines can be written again, with what was lost before. */
export type LossListener = (lines: number, cause: string) => void;

/**
 * Where the log goes: a descriptor that may be a file, a terminal, a pipe or the journal's socket. A line
 * is handed over at once wherever that is possible, so that the last one before a crash is there. A reader
 * that doesn't read and a full disk cost lines, never the daemon: a blocking write would stop it.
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

  /** Why it could not be written, if so. */
  #write(text: string): string | undefined {
    if (this.#stream !== undefined) {
      if (this.#stream.writableLength > WAITING_MAX) return "nobody read it";
      this.#stream.write(text);
      return undefined;
    }
    try {
      const bytes = Buffer.from(text);
      for (let done = 0; done < bytes.length; ) done += writeSync(this.#fd, bytes, done);
      return undefined;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code ?? String(error);
    }
  }
}

/** Node makes the descriptor of a pipe or socket non-blocking, tries at once and keeps what is left. */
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
