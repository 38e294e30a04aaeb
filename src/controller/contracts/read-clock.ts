import type { Instant, WallTime } from "../../core/units.ts";

/** The last wall clock reading, advanced by the monotonic clock. */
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
   * Returns the timestamp for an operation result. It never decreases: the policy engine orders
   * results by time, so a failure must not appear older than the preceding success.
   */
  recordTime(now: Instant): WallTime {
    this.#recordedAt = Math.max(this.#recordedAt, this.wall(now));
    return this.#recordedAt;
  }
}
