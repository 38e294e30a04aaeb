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
import type { ServiceStanding } from "../model/network/service-health.ts";
import type { AgentEnvironment } from "./ocf-environment.ts";
import type { StopPlan } from "./own-stops.ts";

/** One operation of a resource, or with the operation left out all of them. */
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
  | { readonly kind: "execute-all"; readonly requests: readonly OperationRequest[] }
  /** A DC of this term has been accepted: what an older one asked for and has not begun is void. */
  | { readonly kind: "term"; readonly term: number }
  | ({
      readonly kind: "cancel";
      readonly operation: string;
      readonly intervalMs: Millis;
    } & OperationSelector)
  | { readonly kind: "agent-done"; readonly runId: number; readonly outcome: AgentOutcome }
  /**
   * Cleanup: the history and the failcounts go, as if the resource had never been seen here. What may be
   * active is looked at first, and what is there is recorded anew at once.
   */
  | ({ readonly kind: "forget" } & OperationSelector)
  | ({ readonly kind: "clear-failcount" } & OperationSelector)
  /** An attribute of this node, as agents set it by the helper commands (promotion scores). */
  | { readonly kind: "set-attribute"; readonly name: string; readonly value: string | undefined }
  /** Several, as one change of the status. */
  | {
      readonly kind: "set-attributes";
      readonly changes: readonly { readonly name: string; readonly value: string | undefined }[];
    }
  /** How this node sees the servers of every service. */
  | { readonly kind: "set-services"; readonly services: readonly ServiceStanding[] }
  /** What an earlier daemon started here and did not stop: it is looked at before it is reported. */
  | { readonly kind: "remembered"; readonly resources: readonly StartedResource[] }
  /** Announces the addresses of these instances again; by default, all that are up here. */
  | {
      readonly kind: "announce";
      readonly mode?: AnnounceMode;
      readonly resources?: readonly string[];
    }
  /** Stops these addresses without waiting for an order. The coordinator receives the results. */
  | { readonly kind: "release"; readonly resources: readonly string[] }
  /** Something active has lost its address: its agent is to put it up again. */
  | { readonly kind: "restore"; readonly resource: string }
  /** There are signs of it here though it was not started: the DC is to probe it anew. */
  | { readonly kind: "doubt"; readonly resource: string }
  /** Something active is to count as failed, though no agent said so. */
  | ({ readonly kind: "fail"; readonly reason: string } & OperationSelector)
  | ({ readonly kind: "unit-state" } & UnitReport)
  /** How a DC would stop the resources of the active definition. */
  | { readonly kind: "stop-plan"; readonly plan: StopPlan }
  /** Stop all that is active, without a DC: the membership is lost, or the node leaves alone. */
  | { readonly kind: "stop-all"; readonly reason: string };

/** What the local manager wants done, in order. */
export type LocalOutput =
  | { readonly kind: "run"; readonly command: AgentCommand }
  | { readonly kind: "kill"; readonly runId: number }
  | { readonly kind: "result"; readonly result: OperationResult }
  | { readonly kind: "status-changed"; readonly status: LocalStatus }
  /**
   * The whole list of what the guardian must stop, first first. `inactive`: resources known to be
   * stopped since the last list, so that what an earlier daemon left in the guardian's care can be dropped.
   */
  | {
      readonly kind: "guard";
      readonly entries: readonly GuardEntry[];
      readonly inactive: readonly string[];
    }
  /** For the next daemon, before the agent runs; without `started`: there is nothing of it here. */
  | {
      readonly kind: "remember";
      readonly resource: string;
      readonly started: StartedResource | undefined;
    }
  /** The end of `stop-all`; `failed` names what may still be active. */
  | { readonly kind: "all-stopped"; readonly failed: readonly string[] }
  | Note;

/** Everything has a limit; each is far above what a sane cluster reaches. */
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
