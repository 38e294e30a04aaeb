import type { Millis, WallTime } from "../../core/units.ts";
import type { OperationRecord, ResourceHistory, StartedAs } from "../cluster/cluster-status.ts";
import type { Feature } from "../cluster/feature.ts";
import type { AgentName } from "../definition/policy-definition.ts";
import type { ServiceStatus } from "../network/service-health.ts";
import type { StopBlock } from "./stop-block.ts";

/** An operation that the DC sends to a node's LRM. The LRM refuses requests from an older term. */
export interface OperationRequest {
  /** `TRANSITION:ACTION`, unique per DC term; comes back with the result. */
  readonly key: string;
  readonly term: number;
  readonly resource: string;
  readonly agent: AgentName;
  /** start stop monitor promote demote notify reload reload-agent migrate_to migrate_from. */
  readonly operation: string;
  /** 0 runs the operation once. A recurring operation reports its first result, then failures and changes. */
  readonly intervalMs: Millis;
  readonly timeoutMs: Millis;
  readonly startDelayMs: Millis;
  readonly params: Readonly<Record<string, string>>;
  /** The parameters that apply to this operation only; by default, just the check level. */
  readonly ownParams?: readonly string[];
  /** CRM_meta_* variables, names as the agent sees them without OCF_RESKEY_. */
  readonly meta: Readonly<Record<string, string>>;
  readonly expectedRc: number;
  readonly digest: string;
  readonly restartDigest?: string;
  /** Parameters whose change needs a restart, and the secret ones: recorded with the result. */
  readonly forceRestart?: string;
  readonly secureParams?: string;
  readonly secureDigest?: string;
  /** on-fail=ignore: a failure is answered and recorded, and does not count. */
  readonly ignoreFailure?: boolean;
  /** A failure counts as INFINITY (a start where start-failure-is-fatal, or a stop). */
  readonly fatalFailure: boolean;
  /** The operation is a retry, so another failure is not logged. Older releases omit this field. */
  readonly isRetry?: boolean;
  /** This agent has never run anywhere with these parameters, so a failed stop blocks instead of fencing. */
  readonly isUntried?: true;
}

/** The outcome of one agent run. */
export interface AgentOutcome {
  /** The OCF exit code; undefined if the agent was killed or could not be started. */
  readonly rc: number | undefined;
  readonly reason: "exited" | "timeout" | "cancelled" | "not-started" | "killed";
  /** The end of the output, with secrets masked. */
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: Millis;
  /** Explains why the agent was killed or could not be started. */
  readonly message?: string;
}

/** One agent run, as handed to the executor. */
export interface AgentCommand {
  readonly runId: number;
  readonly agent: AgentName;
  readonly action: string;
  readonly resource: string;
  /** The complete environment, except for PATH and similar variables. */
  readonly env: Readonly<Record<string, string>>;
  readonly params: Readonly<Record<string, string>>;
  readonly timeoutMs: Millis;
  /** As in the request. */
  readonly isRetry?: boolean;
  /** The exit code that counts as success; absent means 0. */
  readonly expectedRc?: number;
  /** Record a trace of the run. */
  readonly trace?: boolean;
  /** The previous daemon began this run: wait for that process instead of starting one. */
  readonly adoptedPid?: number | undefined;
}

/** Result of a requested operation, from LRM to DC. */
export interface OperationResult {
  readonly key: string;
  readonly node: string;
  readonly resource: string;
  readonly record: OperationRecord;
  /** The term of the request: keys repeat from one DC to the next. */
  readonly term: number;
  /** The reason why nothing was run. The record's status is then 9 (invalid) or 1 (cancelled). */
  readonly refused?: "stale-term" | "queue-full" | "stopping" | "superseded";
  /** The request had been answered before; this is the same answer again. */
  readonly duplicate?: boolean;
  /** For the first failure of a recurring monitor: the time since the resource was known to be healthy. */
  readonly unnoticedMs?: number;
}

/**
 * A resource that was started on this node and is not known to be stopped. The record is stored,
 * because the resource outlives the daemon.
 */
export interface StartedResource {
  /** The start request. The stop uses its agent and parameters. */
  readonly request: OperationRequest;
  /** Increases with every start. Resources stop in reverse order. */
  readonly order: number;
  readonly promoted: boolean;
  /** The meta variables of a migrate_to that no stop has followed. The resource may be active on its target. */
  readonly migration?: OperationRequest["meta"];
  /** `isRecorded`: the CIB has the block, so it holds even if this node is away. */
  readonly block?: StopBlock & { readonly isRecorded?: true };
  /** Found when a daemon starts; never stored. */
  readonly running?: UnfinishedRun;
}

/** An operation of the previous daemon whose agent is still running. `timeoutMs` is the time that it has left. */
export interface UnfinishedRun extends Pick<OperationRequest, "operation" | "timeoutMs" | "meta"> {
  readonly pid: number;
}

/** One run of an agent by the guardian. */
export type GuardCall = Pick<AgentCommand, "params" | "env" | "timeoutMs">;

/** Lanes stop independently. Within a lane, a step waits for all lower steps. */
export interface StopOrder {
  readonly lane: number;
  readonly step: number;
}

/** A stop for the guardian to run when the daemon is gone. Lists of these are sorted by step. */
export interface GuardEntry extends GuardCall {
  readonly resource: string;
  readonly agent: AgentName;
  /** Present if the instance may be promoted. */
  readonly demote?: GuardCall;
  /** Entries without it stop one after the other. */
  readonly order?: StopOrder;
  /** Addresses (without prefix) that are removed first, without running the agent. */
  readonly addresses: readonly string[];
}

/** Timeouts that agents advertise, in milliseconds: by `class:provider:type` and operation. */
export type AgentTimeouts = Readonly<Record<string, Readonly<Record<string, Millis>>>>;

/** An operation that a node runs or has queued without an order. The first round of its checks has no resource. */
export interface OwnOperation {
  readonly operation: string;
  readonly resource: string | null;
  readonly since: WallTime;
  readonly timeoutMs: Millis;
}

/** A node's own status. It is sent to a new DC, and again after each change. */
export interface LocalStatus {
  readonly node: string;
  readonly incarnation: number;
  /** Grows with every change; a DC keeps the highest. */
  readonly revision: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly history: readonly ResourceHistory[];
  /** Since 0.4: the resources that an earlier daemon started, until they are probed. */
  readonly unprobed?: readonly StartedAs[];
  /** Keys of running and queued requests. A full status also includes deferred ones. */
  readonly inFlight: readonly string[];
  /** Since 0.5: the work whose results the node has yet to report; absent if there is none. */
  readonly ownWork?: readonly OwnOperation[];
  /** Since 0.5: the last version of the definition whose checks the node has begun; 0 before the first. */
  readonly checksVersion?: number;
  /** The timeouts that local agents advertise; absent until one has been read. */
  readonly timeouts?: AgentTimeouts;
  /** This node's view of the servers of each service; absent without services. */
  readonly services?: readonly ServiceStatus[];
  /** The optional features that the daemon supports. */
  readonly features?: readonly Feature[];
}
