/* The steps that the actions of a database yield, and what they learn about the local server. */
import type { AgentMessage, OptionalMessage } from "../model/agents/agent-message.ts";
import type { Position } from "./database-engine.ts";
import type { Confirmers, CopyId, DatabaseRecord, Durability } from "./database-record.ts";
import type { DataPhase, Peer } from "./replica-group.ts";
import { type CommonSteps, type NamedStep, type ProcedureOf, stepsOf } from "./step-procedure.ts";

export interface InstanceSettings {
  readonly resource: string;
  readonly self: string;
  /** The data nodes; all full nodes if empty. */
  readonly nodes: readonly string[];
  readonly durability: Durability;
  readonly withoutReplica: "wait" | "continue";
  readonly dataDirectory: string;
  /** Limits the lag of an `async` primary's successor, and of the holder of the read address. */
  readonly maxLagBytes?: bigint | undefined;
  readonly neverConfirm?: readonly string[];
  /** With sites: where the members should be. The default is `other-site`. */
  readonly confirmAt?: string | undefined;
  readonly neverPromote?: readonly string[];
  readonly hasReadAddress?: boolean;
  /** In a notification: the DC intends to promote this node. */
  readonly isCandidate?: boolean;
}

export type ServerState = {
  readonly port?: string;
  /** The driver can observe the server, but new clients wait. */
  readonly delaysLogins?: boolean;
} & (
  | { readonly state: "down" | "starting" }
  /** It was started outside the cluster, and needs a restart before it can take part. */
  | { readonly state: "unmanaged" }
  | UnansweredState
  | StandbyState
  | PrimaryState
);

export interface UnansweredState {
  readonly state: "unanswered";
  readonly error: string;
  /** Unless the server is `hung`, it accepts connections, but then returns an error, is late, or waits for a lock. */
  readonly cause: "hung" | "refused" | "slow" | "locked";
}

export interface PrimaryState {
  readonly state: "primary";
  readonly position: Position;
  readonly hasCurrentReplica: boolean;
  /** Also counts replicas that the cluster does not manage. */
  readonly isStreaming: boolean;
  /** Other nodes could connect without a restart of this server. */
  readonly acceptsReplicas: boolean;
  /** The last position that each other node has acknowledged. */
  readonly acknowledged: readonly Position[];
  /** The position that is `max-lag` behind, if the engine cannot compute it. */
  readonly lagLimit?: Position | undefined;
  /** Why only a restart lets it confirm commits again. */
  readonly failure?: string | undefined;
}

export interface StandbyState {
  readonly state: "standby";
  /** The end of the replayed log. */
  readonly position: Position;
  /** The end of the stored log, if the server knows it. It is no vote. */
  readonly received?: Position | undefined;
  readonly isStreaming: boolean;
  /** False if it does not even try to connect to a source. */
  readonly hasReceiver?: boolean;
  /** It may read from an archive the log that the primary no longer has. */
  readonly readsArchive?: boolean;
  /** It has replayed all of its own log. */
  readonly isIdle: boolean;
  readonly lagBytes: number;
  /** `behind`: it has not replayed the log that it had a few seconds ago. `failed`: an error has stopped it. */
  readonly replay: "current" | "behind" | "paused" | "failed";
}

export interface CopyLabel {
  readonly copy: CopyId;
  /** The recorded timeline when the copy was made. */
  readonly timeline: number;
  /** A later timeline that this copy is known to share with the cluster. */
  readonly checkedTimeline?: number | undefined;
  /** A restored backup that must replay its archive before it can start as a standby. */
  readonly needsRecovery?: boolean;
  /** It was promoted or restored by hand, and may have commits that the others lack. */
  readonly isForked?: boolean;
  /** It crashed as a primary. Only its next start can discard the commits that were in progress. */
  readonly hasUndecidedTail?: boolean;
}

/** The premises that only the engine can check. */
export interface ServerReview {
  readonly problem?: OptionalMessage;
  /** The problem explains any that the action has found, and replaces it. */
  readonly isCause?: boolean;
  readonly warning?: OptionalMessage;
  /** A standby with changes of its own, which is promoted only if no other can be. */
  readonly isLastResort?: boolean;
  /** The server would ignore a change of its role, because it rejects its configuration files. */
  readonly rejectsReload?: boolean;
  /** A standby that cannot continue its replay without a restart. */
  readonly needsRestart?: boolean;
  /** A standby whose accounts get the stored password only at its next start. */
  readonly hasOldPassword?: boolean;
  /** On a primary: the logical replication slots that a successor would lack. */
  readonly lostSlots?: number;
  /** Further words for the replication state of a primary, or of a replica that follows or catches up. */
  readonly measures?: string;
}

export interface UnlabelledData {
  readonly phase: DataPhase;
  readonly system?: string;
  readonly position?: Position | undefined;
  /** It has a label, which is not valid for the record. */
  readonly wasManaged?: boolean;
  /** It was restored, and has not been started since. */
  readonly isBackup?: boolean;
  /** Names the contents that are not replicated, and that the cluster may lose. */
  readonly unreplicated?: string | undefined;
  /** Why the directory must not be filled, replaced or chosen. The phase is then `damaged`. */
  readonly obstacle?: OptionalMessage;
  /** Why it cannot become the first database, even by an operator's choice. It may still be replaced by a copy. */
  readonly refusal?: OptionalMessage;
}

/** Work on the data directory that outlasts a call. It never starts a server that clients can reach. */
export type Job =
  | { readonly kind: "initialize" }
  | { readonly kind: "recover" }
  | { readonly kind: "copy"; readonly source: Peer }
  | {
      readonly kind: "rewind";
      readonly source: Peer;
      readonly fork: Position;
      readonly end: Position;
    };

/** Whether a standby can stream from the primary, or what it needs first. */
export type StreamCheck =
  | { readonly kind: "ready" }
  /** Its log ends with an incomplete entry that the primary has discarded. */
  | { readonly kind: "trim" }
  | Unreachable
  | Job;

export interface Unreachable {
  readonly kind: "unreachable";
  readonly problem: AgentMessage;
}

/** `unproven`: the two copies have no part of that timeline in common that could be compared. */
export type OriginCheck = { readonly kind: "same" | "forked" | "unproven" } | Unreachable;

/**
 * Notes that outlast a call and a driver, but not a boot or a stop of the resource.
 * `up`: the server has answered. `promoted`: the cluster regards it as the primary. `failed`: a monitor has failed.
 * `handing-over`: a demotion has begun whose successor needs the whole log. `copy`: the last valid label.
 * `unprotected`: commits may have been confirmed without a member, and the record does not say so yet.
 * `unpromoted`: the cluster has started or demoted this instance, and did not find it as a primary.
 * `adopting`: the server was a primary before there was a record. `unreplicated`: what its restart will discard.
 * `restarted`: it has seen no primary since its start. `demotion`: the nodes whose planned demotion was announced.
 * `next-floor`: the record's epoch, and a position that all replicas had replayed then.
 * `waited`: the epoch of an election that had to wait for a backlog.
 * `secret`: the version of the replication secret that is in force here, if it has ever been changed.
 */
export type Mark =
  | "up"
  | "promoted"
  | "failed"
  | "handing-over"
  | "unprotected"
  | "copy"
  | "adopting"
  | "unpromoted"
  | "unreplicated"
  | "restarted"
  | "demotion"
  | "next-floor"
  | "waited"
  | "secret"
  | Timer;
export type Timer =
  | "unanswered"
  | "starting"
  | "launched"
  | "successor"
  | "stalled"
  | "replay-behind"
  | "slow-member"
  | "since-promotion"
  | "becoming-sync"
  | "floor-measured"
  | "demotion-overdue"
  | "without-replica"
  | "secret-read"
  | "job-failed";

export type HostSteps = CommonSteps<Mark, Timer>;

/** In these steps, a boolean result is false on any failure. */
export interface ServerSteps {
  observe(): ServerState;
  /**
   * Starts a detached standby (rule 1) that admits these peers, and does not wait for it. An undecided tail is
   * committed, unless it is to be discarded.
   */
  launch(peers: readonly Peer[], tail?: "discard"): boolean;
  /** The server runs, and does not accept connections yet. */
  isStarting(): boolean;
  /** Also forgets the marks of that server. */
  shutDown(mode: "fast" | "immediate"): boolean;
  /** Marks a primary `unprotected` before it removes an override. Returns the reason for a failure. */
  refreshSettings(peers: readonly Peer[]): string | undefined;
  /** For a primary or standby that has just been observed. It may repair what it finds. `written` is the primary's position. */
  reviewServer(peers: readonly Peer[], written?: Position): ServerReview;
  /** A directory that the server needs for commits, and whose file system is full. */
  fullDirectory(): string | undefined;
  logFile(): string;
  /** The last fatal error, and whether only a new copy can help. A `refusal` is the driver's own. */
  diagnose(state: "down" | "starting"): {
    readonly reason: string;
    readonly needsCopy: boolean;
    readonly refusal?: OptionalMessage;
  };
  hasPassword(): boolean;
  storePassword(password: string): boolean;
}

export interface StandbySteps {
  /** True once the standby receives nothing and its position is the end of its log, and so is final. */
  detach(): boolean;
  /** Streams under the name of a copy, and can then confirm commits. */
  attach(source: Peer, copy: CopyId, tag: string): boolean;
  isAttached(tag: string): boolean;
  /** Whether the server is a standby that has had a source since its launch. */
  wasAttached(): boolean;
  /** Streams without a name. */
  fetchFrom(source: Peer): boolean;
  /** Whether the primary's history contains a final position. */
  checkHistory(source: Peer, position: Position, timeline: number): StreamCheck;
  /** Whether the timeline of a local position is the one that has that number on a primary or standby. */
  checkOrigin(source: Peer, position: Position): OriginCheck;
  /** The highest that the local log may reach; 0 if it is empty, undefined if it cannot be read. It needs no running server. */
  newestTimeline(): number | undefined;
  /** For an attached standby that receives nothing. */
  checkStream(source: Peer, position: Position): StreamCheck;
  /** For a stopped server. */
  trimLog(end: Position): boolean;
  /** Waits for the end of the promotion. No commit is confirmed before `allow`. */
  promote(): void;
}

export interface PrimarySteps {
  /** Keeps the log that these nodes still need. */
  retainLog(nodes: readonly string[]): void;
  admitReplicas(password: string): boolean;
  /** Takes effect some time later. */
  allow(confirmers: Confirmers): boolean;
  /** Whether the last observation showed this setting. */
  isAllowed(confirmers: Confirmers): boolean;
  /** Whether, in the last observation, no commit could be confirmed without one of these copies. */
  isLimitedTo(copies: readonly CopyId[]): boolean;
  /** Whether no other replica can confirm any more. */
  isEnforced(confirmers: Confirmers): boolean;
  /** The copies that were at most a few seconds behind in the last observation. */
  selectCurrent(copies: readonly CopyId[]): CopyId[];
  /** The least that one of these copies has yet to store, in the engine's `logUnit`; undefined if none is known to stream. */
  measureLag(copies: readonly CopyId[]): number | undefined;
  /** The end of the log that a streaming replica has replayed, which its vote would reach. */
  replayedBy(copy: CopyId, timeline: number): Position | undefined;
  haveFlushed(copies: readonly CopyId[], position: Position): boolean;
  /** Starts a checkpoint, or returns true if one with this tag has ended. All sessions then obey earlier settings. */
  checkpoint(tag?: string): boolean;
  prepareShutdown(): void;
  /** The position of a replica that has the whole log; undefined unless the shutdown was clean. */
  finalPosition(timeline: number): Position | undefined;
}

export interface DataSteps {
  /** Returns undefined unless the directory is a complete copy of the recorded generation (rule 6). */
  readLabel(record: DatabaseRecord): CopyLabel | undefined;
  /** Makes the directory a new copy of a generation. Its promotion avoids the timelines up to `usedTimeline`. */
  writeLabel(generation: string, usedTimeline?: number): CopyId | undefined;
  voidLabel(): void;
  /** Makes `isForked` true until the directory gets another label. */
  markForked(copy: CopyId): boolean;
  markChecked(copy: CopyId, timeline: number): boolean;
  /** Finding the end of the log can take seconds. */
  inspectData(position: "checkpoint" | "end"): UnlabelledData;
  startJob(job: Job, record: DatabaseRecord): void;
  runningJob(): { readonly epoch: string; readonly percent: number } | undefined;
  /** It may begin with the tag of a reason. */
  jobFailure(): string | undefined;
  abortJob(): void;
  /** A warning about data that was set aside and still exists. */
  describeSetAside(): OptionalMessage;
}

export type Steps = HostSteps & ServerSteps & StandbySteps & PrimarySteps & DataSteps;

export type Step = NamedStep<keyof Steps>;

export type Procedure<Result = void> = ProcedureOf<keyof Steps, Result>;

export const step = stepsOf<Steps>();

export function* isMarked(mark: Mark): Procedure<boolean> {
  return (yield* step("recall", mark)) !== undefined;
}

export { within } from "./step-procedure.ts";
