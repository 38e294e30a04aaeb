/* The steps that the actions of the Redis agent yield, and what they learn about the local server. */

import type { Millis } from "../../core/units.ts";
import type { AgentMessage } from "../../model/agents/agent-message.ts";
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
  readonly port: number;
  readonly user: string;
  readonly state: "down" | "copying" | "up";
  readonly silentSeconds: number;
  /** The offset from which it would resume. */
  readonly offset: number;
}

/** A connection of a replica to this server. */
export interface Downstream {
  readonly host: string;
  readonly user: string;
  readonly silentSeconds: number;
  /** It has loaded its copy, and acknowledges writes. */
  readonly isStreaming: boolean;
}

/** The point at which the server's history left an earlier one. */
export interface Fork {
  readonly history: HistoryId;
  readonly offset: number;
}

export interface Access {
  /** Protected mode rejects other hosts. */
  readonly isProtected: boolean;
  /** It has reached maxclients. */
  readonly isFull: boolean;
  /** The agent could log in again. */
  readonly admitsAgent: boolean;
  /** The configuration file gives the default user another password than requirepass. */
  readonly isPasswordOverridden: boolean;
}

/** The address that follows the primary. */
export interface ServiceAddress {
  readonly ip: string;
  readonly isHere: boolean;
  /** The server listens on it, or would if it were here. */
  readonly isServed: boolean;
}

export interface Persistence {
  readonly directory: string;
  /** The server writes the append-only file, which it does not do while it loads. */
  readonly isAppendOnly: boolean;
  readonly startsFromAppendFile: boolean;
  /** The settings make each write reach the disk before its reply. */
  readonly syncsAlways: boolean;
  readonly isRewriting: boolean;
  readonly hasAppendError: boolean;
  readonly hasSnapshotError: boolean;
  /** Because of such an error. */
  readonly refusesWrites: boolean;
}

export interface RedisServer {
  readonly state: "up";
  readonly version: string;
  /** The port to which its replicas connect. */
  readonly port: number;
  readonly usesTls: boolean;
  readonly run: RunId;
  readonly history: HistoryId;
  readonly offset: number;
  /** Without a backlog, the offset does not count writes. */
  readonly hasBacklog: boolean;
  readonly fork: Fork | undefined;
  readonly keys: number;
  readonly isLoading: boolean;
  /** Undefined for a primary. */
  readonly upstream: Upstream | undefined;
  readonly downstreams: readonly Downstream[];
  /** The offsets that the replicas have acknowledged, without those that are silent or still wait for a copy. */
  readonly acknowledged: readonly number[];
  /** The replication users. */
  readonly users: readonly string[];
  /** They all have the rights and passwords that `grant` would give them. */
  readonly areUsersCurrent: boolean;
  /** Undefined unless this is a primary that refuses writes with too few replicas. */
  readonly minReplicas: { readonly count: number; readonly isMet: boolean } | undefined;
  readonly isReadOnlyReplica: boolean;
  /** The settings that the agent gave it at the launch are unchanged. */
  readonly hasOwnedSettings: boolean;
  /** The important settings that a restart would change. */
  readonly drift: readonly string[];
  readonly access: Access;
  readonly files: Persistence;
}

/** `busy`: it computes. `frozen`: a signal or its control group has stopped it. `silent`: it waits for something. */
export type Unanswered =
  | { readonly state: "busy" | "frozen" | "silent" }
  | { readonly state: "refusing"; readonly reason: string };

export type Observation = RedisServer | Unanswered | { readonly state: "down" };

/**
 * `promoted`: the cluster regards the server as the primary. `failed`: a monitor has given it up.
 * `unrecorded`: a promotion has changed the replication ID, and the record does not have it yet.
 * `writable`: the replica may have accepted writes of its own. `ports`: they are closed.
 * `excused`: the processes that have left the members because they could not vote, and do not stream yet.
 */
export type RedisMark =
  "promoted" | "failed" | "unrecorded" | "writable" | "ports" | "excused" | RedisTimer;
export type RedisTimer = "silent" | "closed" | "unreplicated";

/** In these steps, a boolean result is false on any failure. The command may then still take effect. */
export interface RedisServerSteps {
  observe(): Observation;
  /** Starts a detached replica (rule 1), and does not wait for it. */
  launch(): void;
  /** The last words of a server that has exited. */
  exitReason(): string | undefined;
  /** Ends the server without saving. */
  abandon(): void;
  /** Leaves the server read-only, with its position. It keeps `user` until it attaches or restarts. */
  detach(user: string): boolean;
  attach(host: string, user: string): boolean;
  /** The offset of another node's server; undefined if it does not answer. */
  offsetOn(host: string, user?: string): number | undefined;
  /** Logs in there anew, and gives the replica the password that worked. */
  findPassword(host: string, user: string): boolean;
  /** Begins a history that no other server knows, so that the next synchronization is a full one. */
  leaveHistory(): boolean;
  restoreSettings(): boolean;
  sizeBacklog(size: "large" | "usual"): void;
  /** Undefined if the definition has none under the usual name. */
  serviceAddress(): ServiceAddress | undefined;
  /** Existing connections stay. The mark `ports` exists until they are open again. */
  closePorts(): void;
  openPorts(): boolean;
  /** Begins a new history, with a backlog. */
  promote(): boolean;
  grant(users: readonly string[]): boolean;
  /** Also closes their connections. */
  revoke(users: readonly string[]): boolean;
  pauseWrites(ms: Millis): boolean;
  /** Detaches, ends a pause, and closes all clients, whose WAIT could later confirm a write that was discarded. */
  stepDown(): boolean;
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
  /** False for the empty file that Redis creates if it finds none. */
  hasUsedAppendFile(): boolean;
  /** Empty if there is none. */
  readDivergence(): string;
  writeDivergence(text: string): boolean;
  /** The path of the snapshot, if it has keys or cannot be read. */
  findSnapshot(): string | undefined;
  /** Empty if there is none. */
  readSighting(): string;
  writeSighting(text: string): boolean;
  /** The last change of a part of the append-only file that has contents; zero without one, and undefined if that cannot be read. */
  appendFileChangedAt(): Millis | undefined;
  /** The history of the snapshot, or `BLANK` if it has none. Undefined unless it is newer than the note and the sighting. */
  historySavedUnseen(): HistoryId | undefined;
}

/** `shared`: another resource has the same port or file. `destructive`: that can cost its data. */
export interface Obstacle {
  readonly kind: "unsupported" | "shared" | "destructive";
  readonly message: AgentMessage;
}

export interface Setup {
  /** The server runs, or this resource has replicated its directory before. */
  readonly isAdopted: boolean;
  readonly obstacles: readonly Obstacle[];
  /** A file with data that the server would not load, if it would load none. */
  readonly otherData?: string | undefined;
}

export interface RedisSetupSteps {
  /** Needs no server. */
  inspectSetup(): Setup;
  findObstacles(): readonly Obstacle[];
  /** A directory to which the server writes, and whose file system is full. */
  fullDirectory(): string | undefined;
}

export type RedisSteps = CommonSteps<RedisMark, RedisTimer> &
  RedisServerSteps &
  RedisFileSteps &
  RedisSetupSteps;

export type RedisProcedure<Result = void> = ProcedureOf<keyof RedisSteps, Result>;

export const step = stepsOf<RedisSteps>();

export function* isMarked(mark: RedisMark): RedisProcedure<boolean> {
  return (yield* step("recall", mark)) !== undefined;
}

/** The primary and its replicas exchange a message every second. */
export const SILENT_SECONDS = 5;
