import { assert } from "../core/assert.ts";
import { entryWrite } from "./raft-codec.ts";
import type { Entry, Snapshot } from "./raft-types.ts";
import type { VoterSet } from "./voters.ts";

/** A voter set and where it is in the log. */
export interface LatestVoters {
  readonly index: number;
  readonly voters: VoterSet;
  readonly founding: string;
}

/**
 * The log in memory: a snapshot (or nothing), then entries without gaps. Indexes count from 1;
 * index 0 is the empty beginning with term 0.
 */
export class RaftLog {
  #snapshot: Snapshot | undefined;
  #entries: Entry[];
  /** The stored size of each entry, in bytes. */
  #sizes: number[];
  readonly #initialVoters: VoterSet;
  #latest: LatestVoters | undefined;

  constructor(snapshot: Snapshot | undefined, entries: readonly Entry[], initialVoters: VoterSet) {
    this.#snapshot = snapshot;
    this.#entries = [...entries];
    this.#sizes = entries.map((entry) => entryWrite(entry).bytes?.length ?? 0);
    this.#initialVoters = initialVoters;
  }

  get snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }

  /** Index of the last entry that is only in the snapshot. */
  get baseIndex(): number {
    return this.#snapshot?.index ?? 0;
  }

  get lastIndex(): number {
    return this.baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#snapshot?.term ?? 0;
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get length(): number {
    return this.#entries.length;
  }

  /** The stored size of all entries, excluding the snapshot. */
  get bytes(): number {
    return this.#sizes.reduce((sum, size) => sum + size, 0);
  }

  /** The term at an index; undefined if it is beyond the end or compacted into the snapshot. */
  termAt(index: number): number | undefined {
    if (index === 0) return 0;
    if (index === this.baseIndex) return this.#snapshot?.term;
    return this.entryAt(index)?.term;
  }

  entryAt(index: number): Entry | undefined {
    return index > this.baseIndex ? this.#entries[index - this.baseIndex - 1] : undefined;
  }

  /** Entries from `index` on, as many as fit the bounds; at least one if there is one. */
  entriesFrom(index: number, maxCount: number, maxBytes: number): readonly Entry[] {
    assert(index > this.baseIndex, "entries before the snapshot are gone");
    const from = index - this.baseIndex - 1;
    let to = from;
    let bytes = 0;
    while (to < Math.min(this.#entries.length, from + maxCount)) {
      bytes += this.#sizes[to] ?? 0;
      if (to > from && bytes > maxBytes) break;
      to += 1;
    }
    return this.#entries.slice(from, to);
  }

  /** `size`: in bytes, as it is stored. */
  append(entry: Entry, size: number): void {
    assert(entry.index === this.lastIndex + 1, "the log has no gaps");
    assert(entry.term >= this.lastTerm, "terms in a log never go down");
    this.#entries.push(entry);
    this.#sizes.push(size);
    if (entry.kind === "voters") this.#latest = undefined;
  }

  /** Drops `index` and all after it. Returns the indexes dropped. */
  truncateFrom(index: number): readonly number[] {
    assert(index > this.baseIndex, "what a snapshot holds is committed and never dropped");
    this.#latest = undefined;
    const dropped = this.#entries.splice(index - this.baseIndex - 1);
    this.#sizes.splice(this.#entries.length);
    return dropped.map((entry) => entry.index);
  }

  /** Drops the snapshot and all entries. Returns the entries. */
  clear(): readonly Entry[] {
    this.#latest = undefined;
    this.#snapshot = undefined;
    this.#sizes = [];
    return this.#entries.splice(0);
  }

  /** Replaces everything up to the snapshot by it; entries after it stay if they continue it. */
  installSnapshot(snapshot: Snapshot): { readonly dropped: readonly number[] } {
    this.#latest = undefined;
    const continues = this.termAt(snapshot.index) === snapshot.term;
    const count = continues ? Math.max(0, snapshot.index - this.baseIndex) : this.#entries.length;
    const dropped = this.#entries.slice(0, count).map((e) => e.index);
    this.#snapshot = snapshot;
    this.#entries = this.#entries.slice(count);
    this.#sizes = this.#sizes.slice(count);
    return { dropped };
  }

  /** The latest voter set in the log (committed or not), where it is, and its founding. */
  latestVoters(): LatestVoters {
    this.#latest ??= this.#findVoters();
    return this.#latest;
  }

  #findVoters(): LatestVoters {
    for (let i = this.#entries.length - 1; i >= 0; i--) {
      const entry = this.#entries[i];
      if (entry?.kind === "voters") {
        return { index: entry.index, voters: entry.voters, founding: entry.founding };
      }
    }
    const base = this.#snapshot;
    if (base !== undefined) {
      return { index: base.index, voters: base.voters, founding: base.founding };
    }
    return { index: 0, voters: this.#initialVoters, founding: "" };
  }

  /** The voter set as of `index`, for a snapshot taken there. */
  votersAt(index: number): { readonly voters: VoterSet; readonly founding: string } {
    for (let at = Math.min(index, this.lastIndex); at > this.baseIndex; at--) {
      const entry = this.entryAt(at);
      if (entry?.kind === "voters") return { voters: entry.voters, founding: entry.founding };
    }
    const base = this.#snapshot;
    if (base !== undefined) return { voters: base.voters, founding: base.founding };
    return { voters: this.#initialVoters, founding: "" };
  }
}
