import type { WallTime } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";

/** Outcomes of fencings that did not happen. */
const NOT_ENDED: readonly FencingRecord["outcome"][] = ["pending", "withdrawn"];

/**
 * Reports each fencing that ends while this daemon runs, once. Earlier fencings must be skipped: they appear in
 * the CIB when the log is replayed at startup, and again when a snapshot is installed.
 */
export class EndedFencings {
  #records: readonly FencingRecord[];
  /** The earliest time that the clock has shown: it may be set back. */
  #since: WallTime | undefined;

  constructor(records: readonly FencingRecord[]) {
    this.#records = records;
  }

  clock(wall: WallTime): void {
    this.#since = Math.min(this.#since ?? wall, wall);
  }

  /** Returns the records of the fencings that have ended since the last call. */
  take(records: readonly FencingRecord[]): FencingRecord[] {
    if (records === this.#records) return [];
    const known = new Set(this.#records.map(keyOf));
    this.#records = records;
    return records.filter((record) => !known.has(keyOf(record)) && this.#isNews(record));
  }

  #isNews({ outcome, over, finishedAt }: FencingRecord): boolean {
    if (NOT_ENDED.includes(outcome) || over) return false;
    // `finishedAt` comes from the DC's clock. If that is far behind, at least the DC reports the fencing.
    return finishedAt === undefined || finishedAt >= (this.#since ?? finishedAt);
  }
}

function keyOf({ id, outcome, finishedAt }: FencingRecord): string {
  return `${id} ${outcome} ${finishedAt}`;
}
