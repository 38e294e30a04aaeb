import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";

/** Enough for a five-node cluster. Sealing two thousand frames at once would delay heartbeats. */
const FRAMES_AT_ONCE = 256;

/** The pause between the remaining rounds. */
const PAUSE_MS = 500;

/** Seals the guardian's frames: the first rounds immediately, and the others one at a time. */
export class InterimSealer {
  readonly #tell: (frames: InterimFrames) => void;
  #timer: NodeJS.Timeout | undefined;

  /** `tell` is called with the first rounds, and again when all are sealed. */
  constructor(tell: (frames: InterimFrames) => void) {
    this.#tell = tell;
  }

  /** Abandons any sealing that is in progress. */
  seal(work: Generator<InterimFrames, void>): void {
    this.close();
    let count = 0;
    let frames: InterimFrames | undefined;
    const sealRound = (): boolean => {
      const next = work.next();
      if (next.done === true) return false;
      frames = next.value;
      count += new Set(frames.rounds.at(-1)?.map(({ bytes }) => bytes)).size;
      return true;
    };
    const tell = (): void => frames && this.#tell(frames);
    let hasMore = sealRound();
    while (hasMore && count < FRAMES_AT_ONCE) hasMore = sealRound();
    tell();
    if (!hasMore) return;
    this.#timer = setInterval(() => {
      if (sealRound()) return;
      this.close();
      tell();
    }, PAUSE_MS);
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
