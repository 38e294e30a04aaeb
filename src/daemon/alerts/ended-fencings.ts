import type { WallTime } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";

/** Outcomes of fencings that did not happen. */
const NOT_ENDED: readonly FencingRecord["outcome"][] = ["pending", "withdrawn"];

/**
 * Finds the fencings that end while this daemon runs, each once. The earlier ones appear in the CIB too, when the
 * log is applied after the start, and all appear again when a snapshot replaces it.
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

  /** Those of the CIB's records that have ended since the last call. */
  take(records: readonly FencingRecord[]): FencingRecord[] {
    if (records === this.#records) return [];
    const known = new Set(this.#records.map(keyOf));
    this.#records = records;
    return records.filter((record) => !known.has(keyOf(record)) && this.#isNews(record));
  }

  #isNews({ outcome, over, finishedAt }: FencingRecord): boolean {
    if (NOT_ENDED.includes(outcome) || over) return false;
    // By the DC's clock. Where that is far behind, the DC at least reports the fencing.
    return finishedAt === undefined || finishedAt >= (this.#since ?? finishedAt);
  }
}

function keyOf({ id, outcome, finishedAt }: FencingRecord): string {
  return `${id} ${outcome} ${finishedAt}`;
}
