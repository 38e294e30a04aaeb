import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";

/** So many frames are sealed at once: all of a cluster of five nodes. Two thousand would silence the thread. */
const FRAMES_AT_ONCE = 256;

/** Between the further rounds. */
const PAUSE_MS = 500;

/** Has the frames for the guardian sealed: the first rounds at once, the others one by one. */
export class InterimSealer {
  readonly #tell: (frames: InterimFrames) => void;
  #timer: NodeJS.Timeout | undefined;

  /** `tell` gets the first rounds, and then all. */
  constructor(tell: (frames: InterimFrames) => void) {
    this.#tell = tell;
  }

  /** What was being sealed before is given up. */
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
