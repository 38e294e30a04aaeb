import type { Tick } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import type { SavedState } from "../model/cluster/saved-state.ts";
import type { VoterSet, VotingRules } from "./voters.ts";

/** Any JSON value. It is opaque to Raft. */
export type Command = unknown;

export type Entry = { readonly index: number; readonly term: number } & (
  | { readonly kind: "command"; readonly command: Command }
  /** The first entry of a leader's term (thesis §6.4): it commits what earlier terms left. */
  | { readonly kind: "no-op" }
  /** A new voter set, in force from the moment it is in the log (thesis §4.1). */
  | { readonly kind: "voters"; readonly voters: VoterSet; readonly founding: string }
);

export type EntryBody = Entry extends infer E
  ? E extends Entry
    ? Omit<E, "index" | "term">
    : never
  : never;

/** Everything up to `index`, as one value. `data` is the encoded state machine (text). */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly voters: VoterSet;
  readonly founding: string;
  readonly data: string;
}

/** Raft's persistent state apart from the log, written atomically. */
export interface HardState {
  readonly term: number;
  /** The candidate that this node voted for in `term`. */
  readonly vote: string | undefined;
  /** Id of this state directory, made at its first start. */
  readonly disk: string;
  /** A lower bound of the commit index, so that a restart knows the CIB without a leader. */
  readonly commit: number;
}

/** The stored state at startup; see `loadRaftState`. */
export interface LoadedRaft {
  readonly hard: HardState | undefined;
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
  /** See `lost-state.ts`. */
  readonly lastChange?: LogEnd;
  readonly savedStates?: readonly SavedState[];
}

interface Addressed {
  readonly term: number;
  /** The sender's epoch (`epoch.ts`); "" while it has none. */
  readonly founding: string;
}

export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The position that a node reports to candidates. */
export interface ReportedPosition extends LogEnd {
  /** Since 0.4: the position of a change that this node has lost, and that an operator has given up. */
  readonly givenUp?: LogEnd;
}

/** The end of a survivor's log. Positions are comparable only within one epoch. */
export interface SurvivingLog extends LogEnd {
  readonly epoch: string;
}

/** Every log that is not empty reaches this position. */
export const FIRST_POSITION: LogEnd = { lastIndex: 1, lastTerm: 0 };

/** Messages between the replicas; `term` and `founding` are in all of them. */
export type RaftMessage = Addressed &
  (
    | ({ readonly kind: "pre-vote"; readonly digest: string } & LogEnd)
    | ({
        readonly kind: "pre-vote-reply";
        readonly granted: boolean;
        readonly disk: string;
        /** The leader that the replier still believes in. */
        readonly leader: string;
      } & ReportedPosition)
    | ({
        readonly kind: "vote";
        readonly digest: string;
        /** The old leader requested this election (thesis §3.10), so voters need not have lost it. */
        readonly transfer: boolean;
      } & LogEnd)
    | { readonly kind: "vote-reply"; readonly granted: boolean; readonly disk: string }
    | {
        readonly kind: "append";
        readonly prevIndex: number;
        readonly prevTerm: number;
        readonly entries: readonly Entry[];
        readonly commit: number;
        /** The leader counts the receiver's acknowledgements. */
        readonly counted: boolean;
        /** The receiver has lost acknowledged entries: its state directory is an older copy. */
        readonly wentBack?: true;
        /** The leader's clock, echoed in the reply: the lease is measured from when it was sent. */
        readonly sentAt: Instant;
      }
    | {
        readonly kind: "append-reply";
        readonly ok: boolean;
        /** ok: all entries up to here are durable; else: retry from at most here. */
        readonly match: number;
        readonly disk: string;
        readonly echo: Instant;
      }
    | { readonly kind: "snapshot"; readonly snapshot: Snapshot; readonly sentAt: Instant }
    /** To a node of an older epoch: replace your log by this. */
    | { readonly kind: "epoch"; readonly snapshot: Snapshot }
    /** Stand for election at once: the leader hands over. */
    | { readonly kind: "stand-now" }
    /** The sender led `term` and does not any more. */
    | { readonly kind: "stepped-down" }
  );

/** A message without the fields that `RaftCore` adds. */
export type RaftMessageBody = RaftMessage extends infer M
  ? M extends RaftMessage
    ? Omit<M, "founding">
    : never
  : never;

export interface Peer {
  readonly name: string;
  readonly incarnation: number;
  /** Rank in elections: higher stands first, ties by name. */
  readonly priority: number;
}

export type DismissReason = "fenced" | "left" | "tie-break" | "operator";

export type RaftInput =
  | Tick
  | {
      readonly kind: "message";
      readonly from: string;
      readonly incarnation: number;
      readonly body: RaftMessage;
    }
  /** The complete set of peers that the failure detector considers alive. */
  | { readonly kind: "peers"; readonly alive: readonly Peer[] }
  /**
   * `node` is certain not to act: confirmed fenced, left cleanly, refused by the tie-breaker, or
   * confirmed off. Feed it before the `peers` input that lacks the node.
   */
  | { readonly kind: "peer-dismissed"; readonly node: string; readonly why: DismissReason }
  /** The tie-breaker chose the other side: this node must not lead by dismissing others. */
  | { readonly kind: "tie-break-refused" }
  /** The others may have continued while this node was paused, with the same consequence. */
  | { readonly kind: "may-be-dismissed" }
  /** After a boot: the tie-breaker still records this side. */
  | { readonly kind: "tie-break-kept" }
  /** An operator chose this node's log over those that contradict it. */
  | { readonly kind: "choose-state" }
  /** An operator confirmed that all absent nodes are off, and no survivor has a better log. */
  | { readonly kind: "recover" }
  /** That peer is known to have heard us at `at` (an echo in its advertisements): extends the lease. */
  | { readonly kind: "heard-by"; readonly node: string; readonly at: Instant }
  | { readonly kind: "propose"; readonly id: string; readonly command: Command }
  /** The write with that id, and all before it, are durable. */
  | { readonly kind: "stored"; readonly id: number }
  /** Writes have begun to fail (`on`), or succeed again. */
  | { readonly kind: "storage-trouble"; readonly on: boolean; readonly message: string }
  /** The state machine's encoded state after applying `index`. Answer to `snapshot-wanted`. */
  | { readonly kind: "snapshot-taken"; readonly index: number; readonly data: string }
  /** Voting rules of the definition in force (after each change of it). */
  | { readonly kind: "rules"; readonly rules: VotingRules }
  /**
   * The nodes that may gain or regain a vote; undefined means all. An exclusive tie-breaker must record a
   * voter before its vote counts (`SplitArbitration`).
   */
  | { readonly kind: "admit"; readonly names: readonly string[] | undefined }
  /** An operator accepts that changes may have been lost with the state of some nodes. */
  | { readonly kind: "accept-loss" }
  /** Another node has reached that term, as this node knows by other means than these messages. */
  | { readonly kind: "term-seen"; readonly term: number }
  /** Own rank. */
  | { readonly kind: "priority"; readonly priority: number }
  /** Hand leadership over (to that node, or the best one). */
  | { readonly kind: "transfer"; readonly to?: string }
  /** This node stops taking part for good: hands over, then votes and acknowledges no more. */
  | { readonly kind: "leave" };

export type RaftRole = "follower" | "pre-candidate" | "candidate" | "leader";

export interface Write {
  readonly key: string;
  /** Undefined removes the key. */
  readonly bytes: Uint8Array | undefined;
}

export type ProposalFailure =
  /** Nothing happened; ask the leader. */
  | "not-leader"
  /** Nothing happened; try again soon. */
  | "not-ready"
  | "too-many"
  /** It may or may not be committed later. */
  | "unknown";

export type RaftOutput =
  | Note
  | { readonly kind: "send"; readonly to: string; readonly body: RaftMessage }
  | {
      readonly kind: "persist";
      readonly id: number;
      /** All or nothing, and never before an earlier persist. */
      readonly writes: readonly Write[];
      /** To be performed once durable, then feed `stored` with the id. */
      readonly whenDurable: readonly RaftOutput[];
    }
  | {
      readonly kind: "apply";
      readonly index: number;
      readonly term: number;
      /** The entry was committed before this node received it, or was loaded from disk. */
      readonly isLate: boolean;
      readonly command: Command;
    }
  /** This node gives up its log for the snapshot `data` of a newer epoch. A `restore` follows. */
  | {
      readonly kind: "yielded";
      readonly peer: string;
      /** See `takeoversSince`. */
      readonly takeovers: readonly string[];
      /** The log may have user changes that the newer epoch lacks. */
      readonly hasDiverged: boolean;
      readonly entries: readonly Entry[];
      readonly data: string;
    }
  /** Replace the state machine by this snapshot. */
  | { readonly kind: "restore"; readonly index: number; readonly data: string }
  | { readonly kind: "snapshot-wanted"; readonly index: number }
  | {
      readonly kind: "proposal-result";
      readonly id: string;
      readonly result:
        | { readonly ok: true; readonly index: number; readonly term: number }
        | {
            readonly ok: false;
            readonly reason: ProposalFailure;
            readonly leader: string | undefined;
          };
    }
  | {
      readonly kind: "role";
      readonly role: RaftRole;
      readonly term: number;
      readonly leader: string | undefined;
      /** Leader only: a no-op of its term is committed; it may act. */
      readonly ready: boolean;
    }
  /** The voter set in force changed. */
  | { readonly kind: "voters"; readonly voters: VoterSet }
  /** `leave` is done: leadership handed over or nobody to take it. */
  | { readonly kind: "left" };

export interface RaftOptions {
  readonly self: string;
  readonly incarnation: number;
  readonly priority: number;
  readonly rules: VotingRules;
  /** Rank k waits k times this before it stands. A round trip and two fsyncs should fit in. */
  readonly rankStepMs: Millis;
  /** How long an unanswered candidacy lasts before it is tried again. */
  readonly electionTimeoutMs: Millis;
  /** The leader's append interval, which is also the delay after a lost message. It is longer when idle. */
  readonly heartbeatMs: Millis;
  /**
   * A leader steps down after this long without acknowledgement by a quorum; 0 leaves that to the failure
   * detector. At most the detector's bound, and at least twice the heartbeat.
   */
  readonly leaseMs: Millis;
  /** A follower starts an election if its leader is alive but sends nothing for this long. */
  readonly leaderSilenceMs: Millis;
  /** Entries kept before a snapshot is asked for. */
  readonly snapshotEntries: number;
  /** The same in bytes. */
  readonly snapshotBytes: number;
  /** Founding a cluster waits for every voter of the definition instead of a majority. */
  readonly foundingNeedsAll: boolean;
  readonly maxProposals: number;
  /** Selects the commands whose loss only an operator may accept: see `lost-state.ts`. */
  readonly isUserChange?: (command: Command) => boolean;
  /** No daemon has caught up with a leader since this machine booted: see `boot-wait.ts`. */
  readonly hasBooted?: boolean;
  readonly takeovers?: TakeoverPorts;
}

/** The facts about the cluster on which a forced takeover depends. */
export interface TakeoverPorts {
  /** Peers can continue without this node while its daemon runs and does not notice. */
  mayBeExcluded(): boolean;
  /** The commands to commit with a takeover or recovery whose log, which ends in `entries`, may be outdated. */
  whenOutdated(takeover: string, entries: readonly Entry[]): readonly Command[];
}

export interface AwaitedPeers {
  readonly nodes: readonly string[];
  /** This node fences them instead of waiting. */
  readonly mayFence: boolean;
}

export const RAFT_DEFAULTS = {
  priority: 100,
  rankStepMs: 100,
  electionTimeoutMs: 400,
  heartbeatMs: 500,
  leaseMs: 0,
  leaderSilenceMs: 5000,
  snapshotEntries: 256,
  snapshotBytes: 8 * 1024 * 1024,
  foundingNeedsAll: false,
  maxProposals: 1024,
} as const;

/** An unsolicited pre-vote, with the end of its sender's log. */
export interface EarlyGrant {
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export type RaftTimer =
  | "election"
  | "heartbeat"
  | "lease"
  | "silence"
  | "commit-flush"
  | "survey"
  | "boot-survey"
  | "window"
  | "transfer"
  | "leave";
