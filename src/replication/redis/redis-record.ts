/*
 * A write is confirmed when WAIT counts at least one replica. The nodes share one record, which changes only by
 * compare-and-set. These rules protect confirmed writes without relying on fencing:
 *
 * 1. Only members can confirm. Each replicates as an ACL user named after the history and its process. The
 *    primary creates that user after it records the member, and deletes it before it removes the member.
 *    A restarted server is a detached replica, so nothing copies it.
 * 2. Each change of the record sets the floor to the primary's offset. Every confirmed write is therefore at or
 *    below the floor, or on a member.
 * 3. Without a primary, a server detaches, then reports its position with the record's serial. It stays detached
 *    until the record changes, which also defeats any promotion based on that report. A primary that is still
 *    alive changes the record to get its replicas back.
 * 4. If the last primary or all members report intact, nothing more can be confirmed. The highest offset of the
 *    latest history then has every confirmed write, provided it reaches the floor.
 * 5. Otherwise, a last primary that is intact, or that synced every write to disk, has them all.
 * 6. Otherwise there is no proof. Once every node has reported, the newest copy wins if no other can have a confirmed
 *    write that it lacks. If all have crashed, the last primary's files win, and lack only what it had not synced.
 *    In any other case the operator chooses.
 * 7. A copy with writes from outside the record, as after a promotion by hand, is not overwritten until the record
 *    names their history. It is promoted if it provably has all confirmed writes. Otherwise the operator chooses.
 *
 * A crash between two steps leaves at worst a member without access, or an unrecorded primary without replicas.
 */
import { BLANK } from "../database-record.ts";

/** The first 12 digits of a replication ID. */
export type HistoryId = string;
/** The first 12 digits of the ID of a server process. */
export type RunId = string;

/** Written `NODE=RUN`. */
export interface RecordedServer {
  readonly node: string;
  readonly run: RunId;
}

/** Written `SERIAL HISTORIES FLOOR PRIMARY MEMBER...`, as in release 0.3. */
export interface RedisRecord {
  /** Counts the changes. 0 if there is no record. */
  readonly serial: number;
  /** Those of the latest promotions, newest first. */
  readonly histories: readonly HistoryId[];
  readonly floor: number;
  readonly primary: RecordedServer;
  readonly members: readonly RecordedServer[];
}

export const HISTORIES_MAX = 10;

/** Returns undefined if the text is damaged. */
export function parseRedisRecord(text: string): RedisRecord | undefined {
  const [serial = "", histories = "", floor = "", ...servers] = (text || "0 - 0 -=-").split(" ");
  const [primary, ...members] = servers.map((each) => {
    const at = each.lastIndexOf("=");
    return { node: each.slice(0, at), run: each.slice(at + 1) };
  });
  if (!/^\d+ \d+$/.test(`${serial} ${floor}`) || primary === undefined) return undefined;
  return {
    serial: Number(serial),
    histories: histories.split(","),
    floor: Number(floor),
    primary,
    members,
  };
}

export function formatRedisRecord(record: RedisRecord): string {
  const servers = [record.primary, ...record.members].map(({ node, run }) => `${node}=${run}`);
  return [record.serial, record.histories.join(), record.floor, ...servers].join(" ");
}

export function latestHistory({ histories }: RedisRecord): HistoryId {
  return histories[0] ?? BLANK;
}

/** The process under which the record names a node, as its primary or as a member. */
export function recordedRun({ primary, members }: RedisRecord, name: string): RunId | undefined {
  return [primary, ...members].find(({ node }) => node === name)?.run;
}

/** The ACL user under which a process replicates a history (rule 1). */
export function replicationUser(history: HistoryId, run: RunId): string {
  return `paceline-${history}-${run}`;
}

export function isReplicationUser(name: string): boolean {
  return /^paceline-[0-9a-f]{12}-[0-9a-f]{12}$/.test(name);
}
