import type { Millis, WallTime } from "../../core/units.ts";
import type { AgentTrace } from "../cluster/agent-trace.ts";
import type { FencingRecord, Override, TicketRecord } from "../cluster/cib.ts";
import type { Feature } from "../cluster/feature.ts";
import type { TieBreakerFinding } from "../cluster/tie-breaker-finding.ts";
import type { LastDrill } from "../definition/drill-result.ts";
import type { GraceReason } from "../definition/grace-period.ts";
import type { PlanNotice, Role } from "./plan.ts";
import type { ServiceReport } from "./service-report.ts";
import type {
  BlockedReason,
  FencingHold,
  NodeReason,
  QuorumWait,
  ResourceTrouble,
  StoppedReason,
  TransitionWait,
  WarningValues,
} from "./status-codes.ts";

export interface ListedOverride extends Override {
  /** What it is about is no longer in the definition: it has no effect. */
  readonly isStale?: true;
}

/**
 * What `paceline status --json` prints: the form is a contract with scripts, so fields are added,
 * never renamed. The controller fills it; the CLI only shows it. Wall times are milliseconds since
 * the epoch. Lists are sorted by name, so that two reports of one state are the same text.
 *
 * Reasons are codes with values (`status-codes.ts`) beside the sentences that say the same. Decide by
 * the codes; an older DC sends none.
 */
export interface StatusReport {
  readonly cluster: string;
  /** The node that answered. */
  readonly node: string;
  /** The elected coordinator that this node follows; null: there is none, as always without quorum. */
  readonly dc: string | null;
  /**
   * Without quorum: the node that sees to no-quorum-policy on this side, and decides there if that is
   * `ignore`; null: there is quorum, or nobody does so yet. At most one of `dc` and `acting` is a name.
   */
  readonly acting: string | null;
  readonly term: number;
  /** The answering daemon's version. */
  readonly version: string;
  readonly at: WallTime;
  /**
   * How old the resource data is. A follower shows what it last heard from the DC: a dead or cut-off
   * daemon must never read as "all is well".
   */
  readonly ageMs: Millis;
  /** No DC has answered: it is what the answering node knows of itself, and little of the others. */
  readonly isOwnView?: true;
  readonly definition: DefinitionSummary | null;
  readonly quorum: QuorumReport;
  readonly nodes: readonly NodeReport[];
  readonly resources: readonly ResourceReport[];
  readonly overrides: readonly ListedOverride[];
  /** Resources whose agents are traced; absent: none, or the DC is older. */
  readonly traces?: readonly AgentTrace[];
  /** Where the answering node keeps what it traces, a folder for each resource. */
  readonly traceDirectory?: string;
  /** Those that a constraint needs, or that were once granted; absent from an older DC. */
  readonly tickets?: readonly TicketRecord[];
  readonly transition: TransitionReport;
  /** Recent failures, newest first, those that are remembered against a resource. */
  readonly failures: readonly FailureReport[];
  readonly fencing: FencingReport;
  readonly checks: readonly CheckReport[];
  /** Absent: there are none, or the DC is older. */
  readonly services?: readonly ServiceReport[];
  /** What a person should know or do, worst first. */
  readonly warnings: readonly StatusWarning[];
}

export interface DefinitionSummary {
  readonly version: number;
  readonly author: string;
  readonly at: WallTime;
  /** Nodes that do not run this version yet. */
  readonly behind: readonly string[];
  /** The answering node's local file differs from what the cluster has committed. */
  readonly localFileDiffers: boolean;
}

export interface QuorumReport {
  readonly quorate: boolean;
  /** Votes of the members seen from here. */
  readonly votes: number;
  readonly expected: number;
  /** Votes needed for quorum. */
  readonly needed: number;
  /** Options in force, by votequorum's names, such as `two-node`. */
  readonly options: readonly string[];
  /** What this partition waits for, in words: "wait-for-all: node2 was never seen since the start". */
  readonly waitingFor: string | null;
  readonly waitsFor?: QuorumWait;
  /** The no-quorum-policy in force. */
  readonly policy: string;
  /** What decides even splits, as this node last heard of it; null: the definition has none. */
  readonly tieBreaker: TieBreakerReport | null;
}

export interface TieBreakerReport {
  readonly means: "arbiter" | "disk" | "ping";
  /** Its address or path. */
  readonly place: string;
  /** failing: it did not answer last time; unknown: it has not been asked yet. */
  readonly state: "ok" | "failing" | "unknown";
  /** Since its last answer; null: there was none. */
  readonly ageMs: Millis | null;
  /** Whose votes it counts, which targets answered, or what is wrong. */
  readonly detail: string;
  /** The same as a code. Absent from an earlier release. */
  readonly finding?: TieBreakerFinding;
  /** Disk: nodes that are not members but still write to it. They are alive. */
  readonly seenOnDisk: readonly string[];
}

/** unclean: it may still run resources and is to be fenced; pending: it is joining. */
export type NodeState = "online" | "offline" | "standby" | "maintenance" | "pending" | "unclean";

export interface NodeReport {
  readonly name: string;
  readonly state: NodeState;
  /** Why it is in that state, in words, where that is not plain: "left cleanly", "silent for 3 s". */
  readonly detail: string | null;
  readonly why?: NodeReason;
  readonly role: "full" | "witness";
  readonly votes: number;
  /** It is `dc`. */
  readonly isDc: boolean;
  /** Grows with every start of its daemon; null: never seen. */
  readonly incarnation: number | null;
  readonly version: string | null;
  readonly links: readonly LinkReport[];
  /** Permanent and transient attributes together, as rules see them. */
  readonly attributes: Readonly<Record<string, string>>;
  /** What its daemon can do beyond the first release; absent: nothing, or the DC is older. */
  readonly features?: readonly Feature[];
}

export interface LinkReport {
  readonly link: number;
  readonly address: string;
  readonly up: boolean;
  /** Since when it is up or down, where known. */
  readonly since: WallTime | null;
  readonly roundTripMs: Millis | null;
  readonly lossPercent: number | null;
}

/** One row per primitive; of a clone one row per instance (`cache:0`). */
export interface ResourceReport {
  /** Instance id. */
  readonly id: string;
  /** Id in the definition: the instance id without its number. */
  readonly resource: string;
  /** `ocf:paceline:vip`. */
  readonly agent: string;
  readonly role: Role;
  /** Where it is active; more than one only if that is meant, or as a failure. */
  readonly nodes: readonly string[];
  readonly managed: boolean;
  readonly failed: boolean;
  /** No longer in the definition, still known to a node. */
  readonly orphan: boolean;
  readonly group: string | null;
  readonly clone: string | null;
  readonly promotable: boolean;
  /** What it is wanted to be; null: as many as the definition allows, wherever it may run. */
  readonly targetRole: Role | null;
  /** Nothing is done with it until someone acts; null: not blocked. */
  readonly blocked: BlockedReport | null;
  /** Why it is not running although it should, one sentence; null: it runs, or is meant not to. */
  readonly stoppedReason: string | null;
  readonly whyStopped?: StoppedReason;
  /** Unreachable nodes on which it may be active. If present, `role` and `nodes` are not confirmed. */
  readonly mayRunOn?: readonly string[];
  /** This stopped instance of a clone was lost with that node. */
  readonly missingOn?: string;
  /** It needs this ticket, directly or through a dependency, and the site does not hold it. */
  readonly awaitsTicket?: string;
  /** It failed, could run, and is tried again at that time; absent: nothing of that is so. */
  readonly nextTry?: WallTime;
  /** It goes back to that node then, if the node stays fit (`failback: after`); absent: it does not wait for that. */
  readonly failback?: { readonly node: string; readonly at: WallTime };
  readonly trouble?: ResourceTrouble;
  /** An operation on it that is running now. */
  readonly pending: PendingOperation | null;
  readonly failcounts: readonly FailcountReport[];
  /** Since when it is in this role, where known. */
  readonly since: WallTime | null;
  /** The expected outage, by measurements; absent: other instances serve meanwhile, or the DC is older. */
  readonly failover?: FailoverTimes;
  /** The same by timeouts alone, as `config check` computes it. */
  readonly worstFailover?: FailoverTimes;
  /** How long it waits when its node is silent, and why: 0 if it is quick. Absent without a grace period. */
  readonly grace?: { readonly ms: Millis; readonly why?: GraceReason };
  /** Absent: the timeline knows of none, or the DC is older. */
  readonly lastDrill?: LastDrill;
}

/** The two ways in which a resource goes. */
export interface FailoverTimes {
  /** Its node dies. */
  readonly nodeLost: FailoverTime;
  /** It fails itself; absent: it has no monitor, so nobody would notice. */
  readonly failed?: FailoverTime;
}

export interface FailoverTime {
  readonly ms: Millis;
  /** Which part takes most of it. */
  readonly largest: FailoverPart["part"];
  /** In their order. */
  readonly parts: readonly FailoverPart[];
}

export interface FailoverPart {
  readonly part: "detection" | "grace" | "fencing" | "stop" | "start";
  readonly ms: Millis;
  /** It has taken so long at most until today; absent: so long it may take by the definition. */
  readonly isMeasured?: true;
}

export interface BlockedReport {
  readonly code: string;
  readonly reason: string;
  readonly why?: BlockedReason;
  /** The command that would help: `paceline resource cleanup db`. */
  readonly command: string | null;
}

export interface PendingOperation {
  readonly operation: string;
  readonly node: string;
  readonly since: WallTime;
  readonly timeoutMs: Millis;
}

export interface FailcountReport {
  readonly node: string;
  /** 1000000 is INFINITY. */
  readonly count: number;
  /** migration-threshold; null: none. */
  readonly threshold: number | null;
  readonly lastFailure: WallTime | null;
  /** When it will be forgotten by itself (failure-timeout); null: never. */
  readonly clearsAt: WallTime | null;
}

export interface TransitionReport {
  /** idle: nothing wanted; running; waiting: something is wanted but cannot be done yet. */
  readonly state: "idle" | "running" | "waiting";
  readonly id: number | null;
  readonly startedAt: WallTime | null;
  readonly done: number;
  readonly total: number;
  readonly running: readonly (PendingOperation & { readonly resource: string | null })[];
  /** What a waiting transition waits for, in words. */
  readonly waitingFor: string | null;
  readonly waitsFor?: TransitionWait;
}

export interface FailureReport {
  readonly resource: string;
  readonly node: string;
  readonly operation: string;
  readonly intervalMs: Millis;
  /** OCF exit code; null: none, it timed out or could not be run. */
  readonly rc: number | null;
  /** In words: "not running", "timed out after 20 s", "generic error". */
  readonly result: string;
  /** What the agent said, or null. */
  readonly exitReason: string | null;
  readonly at: WallTime;
  readonly clearsAt: WallTime | null;
}

export interface FencingReport {
  readonly enabled: boolean;
  readonly devices: readonly FencingDeviceReport[];
  /** Newest first, bounded; pending ones included. */
  readonly history: readonly FencingRecord[];
  /** Nodes that are fenced again and again (fencing-loop-limit), so that it is held back: why and what to do. */
  readonly held: string | null;
  /** The same as codes; absent: none, or the DC is older. */
  readonly holds?: readonly FencingHold[];
  /** Absent where the definition wants no watchdog. */
  readonly watchdog?: WatchdogReport;
}

/** Nodes that end themselves when they lose quorum. */
export interface WatchdogReport {
  /** fencing-watchdog-timeout: how long the others wait for that. */
  readonly waitMs: Millis;
  /** What this node's own watchdog is, and whether it is fed now. */
  readonly here: string;
  readonly state: "off" | "fed" | "starving";
  /** Nodes that are certain to be down when the wait is over; the others are not fenced by it. */
  readonly counted: readonly string[];
}

export interface FencingDeviceReport {
  readonly name: string;
  readonly agent: string;
  readonly targets: readonly string[];
  /** The last scheduled check: when, and whether the device answered. */
  readonly lastCheck: {
    readonly at: WallTime;
    readonly ok: boolean;
    readonly detail: string;
  } | null;
}

export interface CheckReport {
  readonly name: string;
  readonly node: string;
  readonly ok: boolean;
  /** The value of its node attribute. */
  readonly value: string;
  readonly detail: string | null;
}

export interface StatusWarning {
  /** Stable, upper case: TWO_NODE_SPLIT, NO_FENCING, LOCAL_FILE_DIFFERS … */
  readonly code: string;
  readonly severity: PlanNotice["level"];
  readonly message: string;
  /** What to do. */
  readonly hint: string | null;
  readonly node?: string;
  readonly resource?: string;
  /** Those of its code in `WarningValues`; absent: it comes from the definition or from a plan. */
  readonly values?: WarningValues[keyof WarningValues];
}
