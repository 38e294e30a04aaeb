import type { Tick } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Millis, WallTime } from "../core/units.ts";
import type { UnitReport } from "../model/agents/boot-services.ts";
import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
  LocalStatus,
  OperationRequest,
  OperationResult,
  StartedResource,
} from "../model/agents/operation.ts";
import type { AnnounceMode } from "../model/network/announcement.ts";
import type { ServiceStatus } from "../model/network/service-health.ts";
import type { AgentEnvironment } from "./ocf-environment.ts";
import type { StopPlan } from "./own-stops.ts";

/** Selects one operation of a resource, or all if `operation` is absent. */
interface OperationSelector {
  readonly resource: string;
  readonly operation?: string;
  readonly intervalMs?: Millis;
  /** Where given, the input is answered with a result of this key. */
  readonly key?: string;
  readonly term?: number;
}

/** Inputs of the local manager. */
export type LocalInput =
  | Tick
  | { readonly kind: "execute"; readonly request: OperationRequest }
  /** A DC of this term was accepted. Queued requests of older terms are dropped. */
  | { readonly kind: "term"; readonly term: number }
  | ({
      readonly kind: "cancel";
      readonly operation: string;
      readonly intervalMs: Millis;
    } & OperationSelector)
  | { readonly kind: "agent-done"; readonly runId: number; readonly outcome: AgentOutcome }
  /**
   * Cleanup: removes the resource's history and failcounts. A resource that may be active is probed
   * first, and recorded again if it is running.
   */
  | ({ readonly kind: "forget" } & OperationSelector)
  | ({ readonly kind: "clear-failcount" } & OperationSelector)
  /** An attribute of this node, as agents set it by the helper commands (promotion scores). */
  | { readonly kind: "set-attribute"; readonly name: string; readonly value: string | undefined }
  /** Sets several attributes in one status change. */
  | {
      readonly kind: "set-attributes";
      readonly changes: readonly { readonly name: string; readonly value: string | undefined }[];
    }
  /** How this node sees the servers of every service. */
  | { readonly kind: "set-services"; readonly services: readonly ServiceStatus[] }
  /** The checks of this definition have begun. With `timeoutMs`, some have no result yet. */
  | {
      readonly kind: "first-checks";
      readonly version: number;
      readonly timeoutMs: Millis | undefined;
    }
  /** Resources that an earlier daemon started and did not stop. They are probed before being reported. */
  | { readonly kind: "remembered"; readonly resources: readonly StartedResource[] }
  /** Announces the addresses of these instances again; by default, all that are up here. */
  | {
      readonly kind: "announce";
      readonly mode?: AnnounceMode;
      readonly resources?: readonly string[];
    }
  /**
   * Stops these resources without waiting for an order. The DC receives the results. With `isOrdered`, only the
   * next step of their stop order begins.
   */
  | { readonly kind: "release"; readonly resources: readonly string[]; readonly isOrdered?: true }
  /** An active resource has lost its address, which its agent must add again. */
  | { readonly kind: "restore"; readonly resource: string }
  /** The resource appears to run here although it was not started, so the DC must probe it again. */
  | { readonly kind: "doubt"; readonly resource: string }
  /** Marks an active resource as failed without running its agent. */
  | ({ readonly kind: "fail"; readonly reason: string } & OperationSelector)
  | ({ readonly kind: "unit-state" } & UnitReport)
  /** Ends a block on an operator's word. Without `confirmedBy`, runs the stop again. */
  | {
      readonly kind: "unblock";
      readonly resource: string;
      readonly id: string;
      readonly confirmedBy?: string | undefined;
    }
  /** The CIB has these blocks. */
  | { readonly kind: "blocks-recorded"; readonly ids: readonly string[] }
  /** How a DC would stop the resources of the active definition. */
  | { readonly kind: "stop-plan"; readonly plan: StopPlan }
  /** Stops all resources without a DC, when the node leaves on its own or, urgently, before its watchdog is trusted. */
  | { readonly kind: "stop-all"; readonly reason: string; readonly isUrgent?: true };

/** Outputs of the local manager, to be performed in order. */
export type LocalOutput =
  | { readonly kind: "run"; readonly command: AgentCommand }
  | { readonly kind: "kill"; readonly runId: number }
  | { readonly kind: "result"; readonly result: OperationResult }
  | { readonly kind: "status-changed"; readonly status: LocalStatus }
  /**
   * The guardian's full list, in stop order. `inactive` lists the resources found stopped since the
   * last list, so that entries inherited from an earlier daemon can be dropped.
   */
  | {
      readonly kind: "guard";
      readonly entries: readonly GuardEntry[];
      readonly inactive: readonly string[];
    }
  /** Stores a record for the next daemon before the agent runs. Without `started`, deletes it. */
  | {
      readonly kind: "remember";
      readonly resource: string;
      readonly started: StartedResource | undefined;
    }
  /** The end of `stop-all`; `failed` names what may still be active. */
  | { readonly kind: "all-stopped"; readonly failed: readonly string[] }
  | Note;

/** Each limit is far above the needs of a normal cluster. */
export interface LocalLimits {
  /** One-shot requests waiting for one instance. A DC has one or two in flight. */
  readonly queueMax: number;
  /** Instances known; a request for one more is refused. */
  readonly instancesMax: number;
  /** Recurring operations of one instance. */
  readonly recurringMax: number;
  /** Probes and monitors running at the same time; state changes are never held back. */
  readonly monitorsAtOnce: number;
  /** Answers kept for a DC that asks again. */
  readonly answersMax: number;
  readonly attributesMax: number;
  /** How long after its deadline the executor may take to report a run's end. */
  readonly reportGraceMs: Millis;
  /** For a request without a timeout (Pacemaker's default-action-timeout). */
  readonly defaultTimeoutMs: Millis;
}

export const LOCAL_LIMITS: LocalLimits = {
  queueMax: 64,
  instancesMax: 4096,
  recurringMax: 64,
  monitorsAtOnce: 8,
  answersMax: 2048,
  attributesMax: 8192,
  reportGraceMs: 5000,
  defaultTimeoutMs: 20_000,
};

export interface LocalManagerOptions {
  readonly node: string;
  readonly incarnation: number;
  readonly environment: Omit<AgentEnvironment, "node">;
  /** Wall-clock time, for the records that people and failure-timeout read. */
  readonly wallClock: () => WallTime;
  readonly limits?: Partial<LocalLimits>;
}
