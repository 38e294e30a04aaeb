import type { Instant, WallTime } from "../../core/units.ts";

/** The wall clock as last read, moved on by the monotonic one. */
export class ReadClock {
  #reading: { readonly wall: WallTime; readonly at: Instant };
  #recordedAt: WallTime = 0;

  constructor(wall: WallTime, at: Instant) {
    this.#reading = { wall, at };
  }

  read(wall: WallTime, at: Instant): void {
    this.#reading = { wall, at };
  }

  get lastRead(): WallTime {
    return this.#reading.wall;
  }

  wall(now: Instant): WallTime {
    return Math.round(this.#reading.wall + (now - this.#reading.at));
  }

  /**
   * The time that results are dated with. Unlike the wall clock it never goes back: the engine takes
   * the result with the later date for the later one, so a failure must not look older than the success before.
   */
  recordTime(now: Instant): WallTime {
    this.#recordedAt = Math.max(this.#recordedAt, this.wall(now));
    return this.#recordedAt;
  }
}
