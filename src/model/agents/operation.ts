import type { Millis } from "../../core/units.ts";
import type { OperationRecord, ResourceHistory } from "../cluster/cluster-status.ts";
import type { Feature } from "../cluster/feature.ts";
import type { AgentName } from "../definition/policy-definition.ts";
import type { ServiceStanding } from "../network/service-health.ts";

/** What the DC asks a node's LRM to run. Carries the DC's term: an LRM refuses an older one. */
export interface OperationRequest {
  /** `TRANSITION:ACTION`, unique per DC term; comes back with the result. */
  readonly key: string;
  readonly term: number;
  readonly resource: string;
  readonly agent: AgentName;
  /** start stop monitor promote demote notify reload reload-agent migrate_to migrate_from. */
  readonly operation: string;
  /** 0: once. Else a recurring operation: its first result is answered, later only changes. */
  readonly intervalMs: Millis;
  readonly timeoutMs: Millis;
  readonly startDelayMs: Millis;
  readonly params: Readonly<Record<string, string>>;
  /** Which of the parameters are given for this operation alone; absent: at most the check level. */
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
  /** It failed before and is tried again: another failure is no news. Older programs don't say it. */
  readonly isRetry?: boolean;
  /** Of a standing order: the node for whose loss it is. */
  readonly standingFor?: string;
}

/** What came out of one run of an agent. */
export interface AgentOutcome {
  /** OCF exit code; undefined where there was none (killed, not to be started). */
  readonly rc: number | undefined;
  readonly reason: "exited" | "timeout" | "cancelled" | "not-started" | "killed";
  /** Bounded tail of what it printed, secrets masked. */
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: Millis;
  /** One plain sentence where the exit code does not say it: why not started, why killed. */
  readonly message?: string;
}

/** One agent run, as handed to the executor. */
export interface AgentCommand {
  readonly runId: number;
  readonly agent: AgentName;
  readonly action: string;
  readonly resource: string;
  /** The whole environment beside PATH and the like. */
  readonly env: Readonly<Record<string, string>>;
  readonly params: Readonly<Record<string, string>>;
  readonly timeoutMs: Millis;
  /** As in the request. */
  readonly isRetry?: boolean;
  /** The exit code that counts as success; absent: 0. */
  readonly expectedRc?: number;
  /** All that it does is to be written down. */
  readonly trace?: boolean;
}

/** Result of a requested operation, from LRM to DC. */
export interface OperationResult {
  readonly key: string;
  readonly node: string;
  readonly resource: string;
  readonly record: OperationRecord;
  /** The term of the request: keys repeat from one DC to the next. */
  readonly term: number;
  /** Nothing was run, and why; the record's status is 9 (invalid) or 1 (cancelled) then. */
  readonly refused?: "stale-term" | "queue-full" | "stopping" | "superseded";
  /** The request had been answered before; this is the same answer again. */
  readonly duplicate?: boolean;
  /** For the first failure of a recurring monitor: the time since the resource was known to be healthy. */
  readonly unnoticedMs?: number;
}

/**
 * What was started on a node and is not known to be stopped. It outlives the daemon, since what it
 * speaks of does.
 */
export interface StartedResource {
  /** The request that started it: by its agent and its parameters it will be stopped. */
  readonly request: OperationRequest;
  /** Grows with every start: what started last stops first. */
  readonly order: number;
  readonly promoted: boolean;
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
  /** Addresses (without prefix) that go first, and without the agent. */
  readonly addresses: readonly string[];
}

/** Timeouts that agents advertise, in milliseconds: by `class:provider:type` and operation. */
export type AgentTimeouts = Readonly<Record<string, Readonly<Record<string, Millis>>>>;

/** All that a node knows of itself: answered to a new DC, and pushed on change. */
export interface LocalStatus {
  readonly node: string;
  readonly incarnation: number;
  /** Grows with every change; a DC keeps the highest. */
  readonly revision: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly history: readonly ResourceHistory[];
  /** Keys of requests still running or queued; in a whole status also those held back. */
  readonly inFlight: readonly string[];
  /** What the agents that ran here ask for; absent: nothing learnt yet. */
  readonly timeouts?: AgentTimeouts;
  /** How it sees the servers of every service; absent: there are none. */
  readonly services?: readonly ServiceStanding[];
  /** What its daemon can do beyond the first release; absent: nothing of it. */
  readonly features?: readonly Feature[];
}
