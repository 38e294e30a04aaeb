import type { Millis, WallTime } from "../../core/units.ts";
import type { RecordAnswer, RecordRequest } from "../agents/agent-record.ts";
import type { CheckResourcesRequest, ResourceCheck } from "../agents/resource-check.ts";
import type { ChangeWatch } from "../cluster/change-watch.ts";
import type { DefinitionVersion, FencingRecord, Override, TicketRecord } from "../cluster/cib.ts";
import type { Diagnostic } from "../definition/diagnostic.ts";
import type { DrillRequest, DrillResult } from "../definition/drill-result.ts";
import type { LossSimulation, NodeLoss } from "./node-loss.ts";
import type { Placement, PlanNotice, SummaryRow } from "./plan.ts";
import type { ActionWait } from "./plan-waits.ts";
import type { RecoveryReport, RecoveryRequest } from "./recovery-report.ts";
import type { StatusReport } from "./status-report.ts";
import type { RecordedOutage, TimelineFact } from "./timeline-fact.ts";

/** A request on the control socket. Both directions carry one JSON object per line. */
export type ControlRequest =
  | { readonly method: "status" }
  | { readonly method: "config-show"; readonly version?: number }
  | { readonly method: "config-history" }
  | {
      readonly method: "config-apply";
      readonly text: string;
      readonly author: string;
      readonly comment?: string;
      /** Refused with CONFLICT unless this is the version in force. */
      readonly baseVersion?: number;
      readonly revertOnFailure?: boolean;
      /** The overrides that the caller removes right after the commit, and that the plan ignores. Since 0.5. */
      readonly withoutOverrides?: readonly string[];
      /** Only validate and plan, change nothing. */
      readonly dryRun?: boolean;
    }
  | {
      readonly method: "config-rollback";
      readonly version: number;
      /** The DC sets these two for its own rollback. */
      readonly baseVersion?: number;
      readonly comment?: string;
      readonly author: string;
      readonly dryRun?: boolean;
    }
  | { readonly method: "override-set"; readonly override: Omit<Override, "at"> }
  | { readonly method: "override-remove"; readonly ids: readonly string[] }
  | { readonly method: "cleanup"; readonly resource?: string; readonly node?: string }
  /** Ends the blocks with these ids, which the status report lists. */
  | { readonly method: "confirm-stopped"; readonly ids: readonly string[]; readonly author: string }
  /** Marks an active instance as failed, so that the policy recovers it. */
  | {
      readonly method: "fail";
      /** Instance id. */
      readonly resource: string;
      readonly node: string;
      readonly author: string;
      readonly reason?: string;
    }
  | DrillRequest
  /** Explains every resource if none is named. */
  | { readonly method: "explain"; readonly resource?: string; readonly node?: string }
  | WhatIfRequest
  /** Plans the loss of these members and sites, and changes nothing. It needs the feature `simulate`, or `sites`. */
  | {
      readonly method: "simulate";
      readonly lost: readonly string[];
      readonly sites?: readonly string[];
    }
  /** Answers once the cluster is settled: no transition running, none wanted. */
  | { readonly method: "wait"; readonly timeoutMs: number }
  | { readonly method: "timeline"; readonly limit?: number }
  | { readonly method: "fence-history" }
  | {
      readonly method: "fence";
      readonly action: "off" | "on" | "reboot" | "status" | "test" | "confirm";
      readonly target: string;
      readonly author: string;
      /** With `confirm`: the operator keeps the node off until the tie-breaker answers. */
      readonly staysOff?: boolean;
    }
  | TicketRequest
  | AttributeRequest
  | SettingRequest
  | RecordRequest
  | HostRequest
  | RecoveryRequest
  /** Stop waiting for lost state, and continue with the newest that the members have. */
  | { readonly method: "recover"; readonly author: string }
  /** Keep that node's state, where the states of the nodes contradict each other. */
  | { readonly method: "choose-state"; readonly node: string; readonly author: string }
  /** End the report about the states that the node has set aside. */
  | { readonly method: "acknowledge-state"; readonly node: string; readonly author: string }
  /** Move everything away, say goodbye and end the daemon. */
  | { readonly method: "leave" };

/** Manual changes that are evaluated together. */
export interface ManualChange {
  readonly override?: Omit<Override, "at">;
  /** The ids of overrides to remove. */
  readonly remove?: readonly string[];
  /** The failures to clear; by default those of all resources on all nodes. */
  readonly cleanup?: { readonly resource?: string; readonly node?: string };
}

/** Only plans, and changes nothing. */
export interface WhatIfRequest extends ManualChange {
  readonly method: "what-if";
  /** Assume that this node fails now. */
  readonly lost?: string;
  /** Assume this value of a transient node attribute, for example after a failed check. */
  readonly attribute?: { readonly node: string; readonly name: string; readonly value: string };
}

/** The daemon of the named node answers these, without the DC. */
export type HostRequest = LogRequest | CheckResourcesRequest;

/** Requests a node's log. Nodes without the feature `log` do not answer. */
export interface LogRequest {
  readonly method: "log";
  /** By default, the node that receives the request. */
  readonly node?: string;
  readonly from: WallTime;
  readonly to: WallTime;
}

/** Changes a ticket. An operator or a multi-site arbitrator decides which site holds it. */
export interface TicketRequest {
  readonly method: "ticket";
  readonly action: TicketAction;
  readonly ticket: string;
  readonly author: string;
  /** Only plan, change nothing. */
  readonly dryRun?: boolean;
}

/** `standby` acts like `revoke`, but no other site may get the ticket. `activate` undoes it. */
export type TicketAction = "grant" | "revoke" | "standby" | "activate";

/** Reads or changes an attribute for a helper command such as `crm_attribute`. */
export interface AttributeRequest {
  readonly method: "attribute";
  readonly action: "get" | "set" | "delete";
  readonly name: string;
  /** Only with `set`. */
  readonly value?: string;
  /** By default, the node that receives the request. Ignored with the scope `cluster`. */
  readonly node?: string;
  readonly scope: AttributeScope;
}

/**
 * `transient` attributes, such as promotion scores, end with the node's daemon. `permanent` node
 * attributes and `cluster` attributes are stored in the CIB.
 */
export type AttributeScope = "transient" | "permanent" | "cluster";

export interface AttributeAnswer {
  readonly name: string;
  /** null for a cluster attribute. */
  readonly node: string | null;
  /** The value after any change; null if the attribute does not exist. */
  readonly value: string | null;
}

/** Reads a cluster option, or a setting of a resource, for a helper command. It is never forwarded. */
export interface SettingRequest {
  readonly method: "setting";
  readonly section: "properties" | "params" | "meta" | "utilization";
  readonly name: string;
  readonly resource?: string;
}

export type ControlMethod = ControlRequest["method"];

/** The result of each method on success. */
export interface ControlResults {
  readonly status: StatusReport;
  /** `readOnly`: the client may change nothing, and the secrets in the text are masked. */
  readonly "config-show": DefinitionVersion & { readonly readOnly?: true };
  /** Newest last; the one in force is the last. */
  readonly "config-history": readonly Omit<DefinitionVersion, "text">[];
  readonly "config-apply": ApplyReport;
  readonly "config-rollback": ApplyReport;
  readonly "override-set": OverrideReport;
  readonly "override-remove": { readonly removed: readonly string[] };
  readonly "confirm-stopped": { readonly confirmed: readonly { resource: string; node: string }[] };
  /** Resources whose failures were forgotten, and where. */
  readonly cleanup: { readonly cleaned: readonly { resource: string; node: string }[] };
  readonly fail: { readonly resource: string; readonly node: string };
  readonly drill: Readonly<Record<string, never>>;
  readonly explain: ExplainReport;
  readonly "what-if": WhatIfReport;
  readonly simulate: LossSimulation;
  readonly wait: { readonly settled: true };
  readonly timeline: readonly TimelineEntry[];
  readonly "fence-history": readonly FencingRecord[];
  readonly fence: FenceReport;
  readonly ticket: TicketReport;
  readonly attribute: AttributeAnswer;
  readonly setting: { readonly value: string | null };
  readonly record: RecordAnswer;
  /** Bounded: the oldest lines are left out first. */
  readonly log: { readonly text: string };
  readonly "check-resources": readonly ResourceCheck[];
  readonly recover: { readonly nodes: readonly string[] };
  readonly "recover-cluster": RecoveryReport;
  readonly "choose-state": { readonly node: string };
  readonly "acknowledge-state": { readonly node: string; readonly directories: readonly string[] };
  readonly leave: Readonly<Record<string, never>>;
}

export interface ApplyReport {
  /** The version in force after the request. */
  readonly version: number;
  /** The text was already in force: nothing was committed. */
  readonly unchanged: boolean;
  readonly warnings: readonly Diagnostic[];
  /** One sentence per difference from the definition in force; absent from an older DC. */
  readonly differences?: readonly string[];
  /** Present with `revertOnFailure`, unless the text is unchanged. */
  readonly watch?: ChangeWatch;
  /** The CLI adds the results of `check-resources`. */
  readonly checks?: readonly ResourceCheck[];
  /** The resulting moves, starts and stops. */
  readonly changes: readonly SummaryRow[];
}

export interface OverrideReport {
  readonly override: Override;
  readonly changes: readonly SummaryRow[];
}

export interface WhatIfReport {
  /** The forecast for the loss of a node, as in the status. Absent from an older DC. */
  readonly nodeLoss?: NodeLoss;
  /** The resulting moves, starts and stops. */
  readonly changes: readonly SummaryRow[];
  /** For a move or a ban: the scores of its resource. Absent from an older DC. */
  readonly placements?: readonly Placement[];
  /** Moves that `failback: after` would cause later, if any. */
  readonly later?: readonly LaterMove[];
  /** False if the nodes that are left would have no quorum. */
  readonly quorate: boolean;
  /** The expected phases in order, without those that take no time. */
  readonly phases: readonly WhatIfPhase[];
  /** Actions that count as taking no time, because none has succeeded yet. */
  readonly unmeasured: readonly UnmeasuredAction[];
}

export interface LaterMove {
  readonly resource: string;
  readonly to: string;
  readonly afterMs: Millis;
}

export interface UnmeasuredAction {
  /** `start`, `stop` …, or `fencing`. */
  readonly operation: string;
  /** A resource instance, or the target of a fencing. */
  readonly of: string;
}

export interface WhatIfPhase {
  readonly phase: "detection" | "decision" | "fencing" | "recovery";
  readonly ms: Millis;
}

export interface TicketReport {
  readonly ticket: TicketRecord;
  /** The ticket was already in that state, so nothing was committed. */
  readonly unchanged: boolean;
  /** The resulting moves, starts and stops. */
  readonly changes: readonly SummaryRow[];
}

export interface ExplainReport {
  readonly resource: string;
  /** One per instance, scores best first with their parts. */
  readonly placements: readonly Placement[];
  readonly notices: readonly PlanNotice[];
  /** The changes currently planned for the resource. */
  readonly changes: readonly SummaryRow[];
  /** The actions of the plan, each with what it waits for. */
  readonly actions: readonly ActionWait[];
  /** The latest agent runs, newest first; absent from an older DC. */
  readonly runs?: readonly RunReport[];
}

/** The last run, or the last failed run, of an operation on a node. */
export interface RunReport {
  readonly resource: string;
  readonly node: string;
  readonly operation: string;
  /** For a recurring operation, the report describes the first run with that result. */
  readonly intervalMs: Millis;
  /** OCF exit code; 1 where there was none. */
  readonly rc: number;
  /** In words: "not running", "timed out". */
  readonly result: string;
  readonly failed: boolean;
  /** Only from release 0.4: the lost node whose standing order caused this run. */
  readonly standingFor?: string;
  /** When it ended. */
  readonly at: WallTime;
  /** Absent where no agent ran. */
  readonly tookMs?: Millis;
  readonly exitReason?: string;
  /** The end of the output, with secrets masked; absent if there was none. */
  readonly stdout?: string;
  readonly stderr?: string;
}

export interface TimelineEntry {
  readonly at: WallTime;
  /** The daemon that recorded it, as node and incarnation, and its number there. */
  readonly origin?: string;
  readonly number?: number;
  /** Entries of one incident share its id; without one it is a change made by hand, or a note. */
  readonly incident?: string;
  readonly phase:
    | "fault"
    | "detection"
    | "decision"
    | "fencing"
    | "recovery"
    | "stable"
    | "change"
    | "note";
  /** The fact in words. */
  readonly message: string;
  /** Absent from an older daemon. */
  readonly fact?: TimelineFact;
  readonly node?: string;
  readonly resource?: string;
  /** The agent's operation, which failed if the phase is `fault`. Absent from an older DC. */
  readonly operation?: string;
  /** In phase `stable`: a resource that should run is stopped or blocked. */
  readonly left?: true;
  /** The outages that this entry adds to its incident. */
  readonly outages?: readonly RecordedOutage[];
  /** A flapping resource has failed or recovered again, within its open incident. */
  readonly isRepeated?: true;
  /** Earlier entries about these resources were dropped, although older history is kept. */
  readonly omits?: readonly string[];
  /** The incomplete incident that this entry resolves. */
  readonly ends?: string;
  /** Recorded without quorum. Entries of a quorate partition take precedence. */
  readonly lacksQuorum?: true;
  /** For a returning node: the time at which it went down, with its resources, without leaving. */
  readonly downSince?: WallTime;
  /** It is the result of a drill. */
  readonly drill?: DrillResult;
}

export interface FenceReport {
  readonly target: string;
  readonly action: string;
  readonly outcome: "succeeded" | "failed" | "confirmed-by-operator";
  readonly device?: string;
  readonly detail?: string;
  readonly durationMs?: number;
}

export type ControlReply<Result = unknown> =
  { readonly ok: true; readonly result: Result } | ControlFailure;

export interface ControlFailure {
  readonly ok: false;
  /**
   * Stable, upper case. Those with an exit code of their own are in src/cli/common/cli-exit-codes.ts:
   * NOT_QUORATE NO_DC INVALID_DEFINITION CONFLICT TIMED_OUT; others: UNKNOWN_NODE
   * UNKNOWN_RESOURCE UNKNOWN_VERSION INVALID_OVERRIDE BAD_REQUEST UNSUPPORTED INTERNAL …
   */
  readonly code: string;
  readonly message: string;
  readonly hint?: string;
  /** With INVALID_DEFINITION: the Diagnostics. */
  readonly details?: unknown;
}

/** An event that the daemon pushes to subscribers. */
export type ControlEvent =
  /** Something that `status` shows may have changed: ask again. */
  | { readonly kind: "status-changed" }
  | { readonly kind: "timeline"; readonly entry: TimelineEntry };
