import { LineSplitter } from "../../wire/control-line.ts";

/** Returns a listener for the chunks of a stream, which can end in the middle of a line. */
export function byLine(
  onLine: (line: string) => void,
  encoding: BufferEncoding = "latin1",
): (chunk: Buffer) => void {
  const lines = new LineSplitter(Number.POSITIVE_INFINITY, (line) => line.toString(encoding));
  return (chunk) => {
    for (const line of lines.push(chunk)) onLine(line);
  };
}

/** Keeps the last `max` bytes of a stream. If there were more, the text begins with a line that says so. */
export class OutputTail {
  readonly #max: number;
  #chunks: Buffer[] = [];
  #kept = 0;
  #dropped = 0;

  constructor(max: number) {
    this.#max = max;
  }

  readonly push = (chunk: Buffer): void => {
    // A copy, so that a few bytes don't keep a pool of 64 KB alive.
    const piece = chunk.length > this.#max ? chunk.subarray(chunk.length - this.#max) : chunk;
    this.#dropped += chunk.length - piece.length;
    this.#chunks.push(Buffer.from(piece));
    this.#kept += piece.length;
    while (this.#chunks.length > 1 && this.#kept - this.#chunks[0]!.length >= this.#max) {
      const gone = this.#chunks.shift()!;
      this.#kept -= gone.length;
      this.#dropped += gone.length;
    }
  };

  text(): string {
    const all = Buffer.concat(this.#chunks);
    const kept = all.length > this.#max ? all.subarray(all.length - this.#max) : all;
    const dropped = this.#dropped + all.length - kept.length;
    const text = kept.toString("utf8");
    return dropped === 0 ? text : `[${dropped} bytes left out]\n${text}`;
  }
}
