/* The steps that the actions of the Redis agent yield, and what they learn about the local server. */
import type { Millis } from "../../core/units.ts";
import { type CommonSteps, type ProcedureOf, stepsOf } from "../step-procedure.ts";
import type { HistoryId, RunId } from "./redis-record.ts";

export interface RedisSettings {
  readonly resource: string;
  readonly self: string;
  /** The data nodes; all full nodes if empty. */
  readonly nodes: readonly string[];
  readonly configFile: string;
  /** The timeout of the current action. */
  readonly timeoutMs: Millis;
}

/** A replica's link to its primary. */
export interface Upstream {
  /** Undefined if the replica is detached. */
  readonly host: string | undefined;
  readonly user: string;
  readonly state: "down" | "copying" | "up";
  readonly silentSeconds: number;
  /** The offset from which it would resume. */
  readonly offset: number;
}

/** A connection of a replica to this server. */
export interface Downstream {
  readonly user: string;
  readonly silentSeconds: number;
}

export interface Persistence {
  readonly directory: string;
  readonly isAppendOnly: boolean;
  /** The settings make each write reach the disk before its reply. */
  readonly syncsAlways: boolean;
  readonly isRewriting: boolean;
  readonly appendOnlyBytes: number;
  readonly hasAppendError: boolean;
  readonly hasSnapshotError: boolean;
}

export interface RedisServer {
  readonly state: "up";
  readonly version: string;
  readonly port: number;
  readonly run: RunId;
  readonly history: HistoryId;
  readonly offset: number;
  /** Without a backlog, the offset does not count writes. */
  readonly hasBacklog: boolean;
  readonly keys: number;
  readonly isLoading: boolean;
  /** Undefined for a primary. */
  readonly upstream: Upstream | undefined;
  readonly downstreams: readonly Downstream[];
  /** The offsets that the replicas have acknowledged. */
  readonly acknowledged: readonly number[];
  /** The replication users. */
  readonly users: readonly string[];
  readonly files: Persistence;
}

export type Observation =
  | RedisServer
  | { readonly state: "down" | "silent" }
  | { readonly state: "refusing"; readonly reason: string };

/**
 * `promoted`: the cluster regards the server as the primary.
 * `unrecorded`: a promotion has changed the replication ID, and the record does not have it yet.
 */
export type RedisMark = "promoted" | "unrecorded";

/** In these steps, a boolean result is false on any failure. The command may then still take effect. */
export interface RedisServerSteps {
  observe(timeoutMs?: Millis): Observation;
  /** Starts a detached replica (rule 1), and does not wait for it. */
  launch(): void;
  /** The last words of a server that has exited. */
  exitReason(): string | undefined;
  /** Ends the server without saving. */
  abandon(): void;
  /** Leaves the server read-only, with its position. It keeps `user` until it attaches or restarts. */
  detach(user?: string): boolean;
  attach(host: string, user: string): boolean;
  /** The offset of another node's server; undefined if it does not answer. */
  offsetOn(host: string): number | undefined;
  /** Begins a new history, with a backlog. */
  promote(): boolean;
  grant(users: readonly string[]): boolean;
  /** Also closes their connections. */
  revoke(users: readonly string[]): boolean;
  pauseWrites(ms: Millis): boolean;
  /** Also ends a pause. */
  closeClients(): boolean;
}

/** The files in the data directory of the last observation. */
export interface RedisFileSteps {
  /** The first line of each note, by the resource that wrote it. */
  readNotes(): ReadonlyMap<string, string>;
  /** Gives the note of another resource to this one. */
  adoptNote(resource: string): void;
  /** Atomic and durable, even on a full disk. */
  writeNote(text: string): boolean;
  /** Changes when such a file is written, replaced or removed. */
  checksumOf(kind: "aof" | "rdb"): string;
  /** The path of the snapshot, if it has keys. */
  findSnapshot(): string | undefined;
}

export type RedisSteps = CommonSteps<RedisMark> & RedisServerSteps & RedisFileSteps;

export type RedisProcedure<Result = void> = ProcedureOf<keyof RedisSteps, Result>;

export const step = stepsOf<RedisSteps>();

export function* isMarked(mark: RedisMark): RedisProcedure<boolean> {
  return (yield* step("recall", mark)) !== undefined;
}

/** The primary and its replicas exchange a message every second. */
export const SILENT_SECONDS = 5;
