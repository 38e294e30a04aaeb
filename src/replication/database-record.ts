/*
 * The nodes of a database share one record, which changes only by compare-and-set. It names the primary and the
 * members: the replicas that may confirm commits. These rules protect confirmed commits without relying on
 * fencing, on timing, or on the order of agent calls:
 *
 * 1. A server starts as a standby that is attached to no primary.
 * 2. A replica is recorded before it may confirm. It is removed only when it can no longer confirm and the others
 *    have caught up. So every confirmed commit is on the primary, and it is either on a member or below the floor.
 * 3. An election begins a new epoch. A node votes by detaching, replaying all of its log, and reporting its
 *    position with that epoch. It attaches again only after a quorum has confirmed that the election is over.
 *    Once all members have voted, the old primary cannot confirm, even if it runs.
 * 4. A candidate needs the vote of the primary or of all members, and must reach the highest vote and the floor.
 *    It records itself before it is promoted, so that only one candidate wins.
 * 5. A promotion raises the floor to the new timeline. Timelines therefore form a single chain.
 * 6. The record names copies, not nodes. An emptied, restored, rewound or replaced data directory is another
 *    copy, and cannot vote for its predecessor. So is one on a timeline that was begun by hand. A disk that was rolled
 *    back cannot be told from its predecessor; the floor limits how much it may lack.
 */
import type { Position } from "./database-engine.ts";

/** A data directory, written `NODE/ID`. */
export type CopyId = string;

/** A commit waits for one of these copies, and forever if there is none. `alone`: it does not wait. */
export type Confirmers = readonly CopyId[] | "alone";

export type Durability = "sync" | "async";

/** Format 1 is one line with these fields in this order. Release 0.3 erases any further ones. */
export interface DatabaseRecord {
  /** Counts the changes, so that a delayed change cannot apply later. 0 if there is no record. */
  readonly serial: number;
  /** The engine's identifier of the database. */
  readonly system: string;
  /** Changes when a database is adopted or chosen. Copies of other generations are replaced. */
  readonly generation: string;
  /** Changes when an election begins or is won. */
  readonly epoch: string;
  readonly state: "election" | "open";
  readonly primary: CopyId;
  /** That of the last completed promotion. */
  readonly timeline: number;
  readonly members: readonly CopyId[];
  /** The position that a candidate must reach; undefined if only the primary has every commit. */
  readonly floor: Position | undefined;
  readonly mode: Durability;
}

/** An empty field of a record or report. */
export const BLANK = "-";

export function unlessBlank(field: string | undefined): string | undefined {
  return field === BLANK || field === "" ? undefined : field;
}

export function parseRecord(text: string): DatabaseRecord {
  const [serial, system = BLANK, generation = BLANK, epoch = BLANK, state, ...rest] =
    text.split(" ");
  const [primary = BLANK, timeline = "0", members, floor, mode] = rest;
  return {
    serial: Number(serial),
    system,
    generation,
    epoch,
    state: state === "election" ? "election" : "open",
    primary,
    timeline: Number(timeline),
    members: unlessBlank(members)?.split(",") ?? [],
    floor: unlessBlank(floor),
    mode: mode === "async" ? "async" : "sync",
  };
}

export function formatRecord(record: DatabaseRecord): string {
  const {
    serial,
    system,
    generation,
    epoch,
    state,
    primary,
    timeline,
    floor = BLANK,
    mode,
  } = record;
  const members = record.members.join(",") || BLANK;
  return [serial, system, generation, epoch, state, primary, timeline, members, floor, mode].join(
    " ",
  );
}

export function nodeOf(copy: CopyId): string {
  return copy.split("/")[0]!;
}
