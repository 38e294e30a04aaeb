/* The reports through which the nodes of one Redis resource know each other. Their format is that of release 0.3. */
import { BLANK, unlessBlank } from "../database-record.ts";
import { HISTORIES_MAX, type HistoryId, type RedisRecord, type RunId } from "./redis-record.ts";

/**
 * How a copy relates to the record.
 * `intact`: the record names it, and it has lost nothing. `synced`: the record names it; it crashed, but had synced
 * every write. `crashed`: the record names it, but it may have lost writes. `outside`: any other copy.
 * `early`: intact, but stopped while the primary still accepted writes.
 * `promoted` and `redirected` copies have diverged (rule 7). Their history is the new one, and their offset is where
 * they left the latest recorded history. Release 0.3 treats these three as `outside`.
 */
export type Standing =
  "intact" | "early" | "synced" | "crashed" | "outside" | "promoted" | "redirected";

export interface CopyPosition {
  readonly standing: Standing;
  readonly history?: HistoryId | undefined;
  readonly offset?: number | undefined;
}

/** Written `RUN detached SERIAL STANDING HISTORY OFFSET KEYS` (rule 3). */
export interface RedisVote extends CopyPosition {
  readonly run: RunId;
  readonly phase: "detached";
  readonly serial: number;
  readonly keys: number;
}

/** The others are written `RUN PHASE`. `loading` stands for any server that cannot vote now. */
export type RedisReport =
  RedisVote | { readonly run: RunId; readonly phase: "primary" | "attached" | "loading" };

export interface RedisPeer {
  readonly name: string;
  readonly address: string;
  /** Undefined if the node is offline, or its server does not run. */
  readonly report: RedisReport | undefined;
}

/** One node's knowledge of all data nodes, including itself. Any of it may be stale. */
export interface RedisGroup {
  readonly resource: string;
  readonly self: string;
  readonly record: RedisRecord;
  /** After a forced takeover, an absent node may have a later record. */
  readonly isOutdated: boolean;
  readonly peers: readonly RedisPeer[];
}

const VOTE = /^([0-9a-f]{12}) detached (\d+) ([a-z]+) ([0-9a-f]+|-) (\d+|-) (\d+)$/;

export function parseRedisReport(text: string): RedisReport | undefined {
  const [, run, phase] = /^([0-9a-f]{12}) (primary|attached|loading)$/.exec(text) ?? [];
  if (run !== undefined) return { run, phase: phase as "primary" };
  const vote = VOTE.exec(text);
  if (vote === null) return undefined;
  return {
    run: vote[1]!,
    phase: "detached",
    serial: Number(vote[2]),
    standing: vote[3] as Standing,
    history: unlessBlank(vote[4]),
    offset: vote[5] === BLANK ? undefined : Number(vote[5]),
    keys: Number(vote[6]),
  };
}

export function formatRedisReport(report: RedisReport): string {
  if (report.phase !== "detached") return `${report.run} ${report.phase}`;
  const { run, phase, serial, standing, history = BLANK, offset = BLANK, keys } = report;
  return [run, phase, serial, standing, history, offset, keys].join(" ");
}

export function reportOf({ peers }: RedisGroup, node: string): RedisReport | undefined {
  return peers.find(({ name }) => name === node)?.report;
}

/** A node's report, if it is a vote on the current record (rule 3). */
export function voteOf(group: RedisGroup, node: string): RedisVote | undefined {
  const report = reportOf(group, node);
  return report?.phase === "detached" && report.serial === group.record.serial ? report : undefined;
}

/** The recorded primary, if it is another node and reports that it runs. */
export function livePrimary({ record, peers, self }: RedisGroup): RedisPeer | undefined {
  const { node, run } = record.primary;
  return peers.find(
    ({ name, report }) =>
      name === node && name !== self && report?.phase === "primary" && report.run === run,
  );
}

/** Whether a copy has writes of a history that is not among these (rule 7). */
export function isDiverged(
  report: RedisReport | undefined,
  histories: readonly HistoryId[],
): boolean {
  if (report?.phase !== "detached" || histories.includes(report.history ?? "")) return false;
  return report.standing === "promoted" || report.standing === "redirected";
}

/** Adds the histories of the diverged copies as the oldest, so that those copies are overwritten. */
export function afterChoice({ peers }: RedisGroup, histories: readonly HistoryId[]): HistoryId[] {
  const diverged = peers.flatMap(({ report }) =>
    report?.phase === "detached" && isDiverged(report, histories) ? (report.history ?? []) : [],
  );
  const discarded = [...new Set(diverged)].slice(0, HISTORIES_MAX - 1);
  return [...histories.slice(0, HISTORIES_MAX - discarded.length), ...discarded];
}
