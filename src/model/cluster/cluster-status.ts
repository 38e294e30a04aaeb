import type { AgentName } from "../definition/policy-definition.ts";

/**
 * The cluster's state as the policy engine gets it. Live, the DC collects it from the nodes;
 * from a CIB it is the status section. Histories are facts as recorded: the engine interprets them.
 */
export interface ClusterStatus {
  /** Whether this partition has quorum. */
  readonly quorate: boolean;
  readonly dcNode?: string;
  /** Pacemaker's feature set that wrote the status; decides how its older records are read. */
  readonly featureSet?: string;
  /** The cluster had quorum before: with `no-quorum-policy: suicide` it may fence itself. */
  readonly hadQuorum?: boolean;
  /** Active resources move only if they cannot stay. Starting resources are placed around them. */
  readonly staysPut?: boolean;
  /** The IANA time zone for times without an offset; UTC by default. */
  readonly timeZone?: string;
  readonly nodes: readonly NodeStatus[];
  readonly tickets: readonly TicketStatus[];
  readonly blocks?: readonly BlockedStart[];
}

/** The membership fields of a node that is online and has joined. */
export const JOINED = {
  member: true,
  daemonOnline: true,
  join: "member",
  expected: "member",
} as const;

/** A primitive that must not start, because a failed stop may have left parts of it on a node. */
export interface BlockedStart {
  readonly resource: string;
  readonly node: string;
  /** Its current configuration has run, on another node or before an edit. */
  readonly hasRun: boolean;
  /** The nodes on which it is active, but has to stop. */
  readonly stopsOn?: readonly string[];
}

/** A resource that was still active when its node left. */
export interface LeftActive {
  /** Instance id: `web` or `web:0`. */
  readonly resource: string;
  readonly role: "Started" | "Unpromoted" | "Promoted";
}

/** An instance with the agent and the digest of the parameters that it was started with, if these are known. */
export interface StartedAs {
  readonly resource: string;
  readonly agent?: AgentName;
  readonly digest?: string | undefined;
}

export interface NodeStatus {
  readonly name: string;
  /** The id under which the status was recorded, if it differs from the name. */
  readonly id?: string;
  /** Whether the node is a member according to heartbeats; undefined if unknown. */
  readonly member?: boolean;
  /** Its daemon takes part in the process group (Pacemaker: crmd). */
  readonly daemonOnline?: boolean;
  /** Has joined: its status has been collected. */
  readonly join?: "down" | "pending" | "member" | "banned";
  /** The expected state. A node that left cleanly is expected to be down. */
  readonly expected?: "down" | "member" | "banned";
  /** When it joined the process group, seconds since the epoch, where known. */
  readonly joinedAt?: number;
  readonly memberSince?: number;
  /** A fence action of this node is wanted or pending, whatever else is known. */
  readonly unclean?: boolean;
  /** Remote nodes: the connection is up. */
  readonly remoteInMaintenance?: boolean;
  readonly fencedRemotely?: boolean;
  /** The resources that kept running when the node left. */
  readonly leftActive?: readonly LeftActive[];
  /** The resources that an earlier daemon started there, until they are probed. */
  readonly unprobed?: readonly StartedAs[];
  /** Transient attributes: failcounts, promotion scores, probe results, health. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly utilization?: ReadonlyMap<string, string>;
  readonly history: readonly ResourceHistory[];
}

export interface ResourceHistory {
  /** Instance id as recorded: `web` or `web:0`. */
  readonly resource: string;
  readonly agentClass: string;
  readonly agentProvider?: string;
  readonly agentType: string;
  /** The guest or container this resource is a part of, where recorded. */
  readonly container?: string;
  /** Shutdown lock, seconds since the epoch. */
  readonly shutdownLock?: number;
  readonly operations: readonly OperationRecord[];
  /** The notification that is running. It says nothing about the state, so the engine ignores it. */
  readonly notifying?: OperationRecord;
  /** The last run and the last failure of each operation, for display. */
  readonly runs?: readonly LastRun[];
}

/** The result and output of an agent run. For a recurring operation, the first run with that result. */
export interface LastRun {
  readonly operation: string;
  readonly intervalMs: number;
  /** As in the record of the operation. */
  readonly rc: number;
  readonly status: number;
  readonly failed: boolean;
  /** Only from release 0.4: the lost node whose standing order caused this run. */
  readonly standingFor?: string;
  /** When it ended, seconds since the epoch. */
  readonly at: number;
  /** Absent where no agent ran. */
  readonly tookMs?: number;
  readonly exitReason?: string;
  /** The end of the output, with secrets masked; absent if there was none. */
  readonly stdout?: string;
  readonly stderr?: string;
}

/** One remembered operation (Pacemaker's lrm_rsc_op). */
export interface OperationRecord {
  readonly id: string;
  readonly operation: string;
  readonly intervalMs: number;
  /** Grows with every operation of that node; -1: pending or lost. */
  readonly callId: number;
  /** OCF exit code, 193 while pending. */
  readonly rc: number;
  /** -1 pending, 0 complete, 1 cancelled, 2 timeout, 3 not supported, 4 error, 5 hard error … */
  readonly status: number;
  /** The exit code that the transition expected. */
  readonly expectedRc?: number;
  readonly transitionKey?: string;
  readonly transitionMagic?: string;
  readonly operationKey?: string;
  readonly onNode?: string;
  /** When the result last changed, and when it last ran; seconds since the epoch. */
  readonly lastRcChange?: number;
  readonly lastRun?: number;
  readonly exitReason?: string;
  readonly digest?: string;
  readonly forceRestart?: string;
  readonly restartDigest?: string;
  readonly secureParams?: string;
  readonly secureDigest?: string;
  readonly migrateSource?: string;
  readonly migrateTarget?: string;
  /** Present while the operation is pending. */
  readonly timeoutMs?: number;
  /** For a notification: pre-start, post-promote and so on. */
  readonly notify?: string;
  readonly crmVersion?: string;
  /** Anything else the source had, as written. */
  readonly other?: ReadonlyMap<string, string>;
}

export interface TicketStatus {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGranted?: number;
  readonly attributes?: ReadonlyMap<string, string>;
}
