import type { Tick } from "../../core/machine.ts";
import type { Note } from "../../core/note.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { LocalStatus, OperationResult } from "../../model/agents/operation.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { ClusterStatus, LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { PlanOptions } from "../../policy/make-plan.ts";
import type { Work } from "../../policy/state/work.ts";
import type { RunnerOptions } from "../../transition/runner-options.ts";
import type { RunnerInput } from "../../transition/transition-events.ts";
import type { NodeMessage } from "./node-message.ts";
import type { StatusDelta } from "./status-delta.ts";

/** The inputs, outputs and dependencies of the coordinator. */

/** The policy engine. It is injected so that tests can replace it. */
export type Planner = (
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options?: PlanOptions,
) => Plan;

/** The same engine, run in time slices (see `PlanRun`). */
export type SlicedPlanner = (...input: Parameters<Planner>) => Work<Plan>;

/** A request for a plan that is not executed, optionally with another policy, tickets or status. */
export interface Question {
  readonly policy?: PolicyDefinition;
  readonly tickets?: Cib["tickets"];
  /** Transforms the current status into the hypothetical one. */
  readonly otherwise?: (status: ClusterStatus) => ClusterStatus;
  readonly explain?: boolean;
  /** Plans from the statuses known so far, even while decisions are suspended. Requires `policy`. */
  readonly isPartial?: boolean;
}

/** The dependencies of the coordinator. Their results may change between steps. */
export interface CoordinatorContext {
  readonly self: string;
  /** Together with the node name, makes order keys unique across terms. */
  readonly incarnation: number;
  readonly runner?: Pick<RunnerOptions, "fenceDeadlineMs">;
  readonly planner: Planner;
  /** Without it every plan is made in one go. */
  readonly slicedPlanner?: SlicedPlanner | undefined;
  /** The definition in force with the overrides applied; undefined before there is any. */
  policy(wall: WallTime): { policy: PolicyDefinition; nextExpiry?: WallTime } | undefined;
  /** The part of a plan that may be carried out now; the same object if that is all of it. */
  restrict?(plan: Plan): Plan;
  /** The members that are leaving will end the quorum: see `leadership/wind-down.ts`. */
  isWindingDown?(): boolean;
  cib(): Cib;
  /** Node attributes in addition to those that the node reports. */
  attributes?(node: string): Readonly<Record<string, string>>;
  /** Adjusts the status before it goes to the policy engine. */
  prepared?(status: ClusterStatus, policy: PolicyDefinition): ClusterStatus;
  /** The pending failbacks. Without them, every plan restarts the wait. */
  readonly failbacks?: {
    readonly known: ReadonlyMap<string, Failback>;
    follow(plan: Plan): void;
  };
  /** The resources that a departed node left running. */
  leftActive?(node: string): readonly LeftActive[];
}

export type CoordinatorOutput =
  | { readonly kind: "tell"; readonly node: string; readonly message: NodeMessage }
  | {
      readonly kind: "fence";
      readonly key: string;
      readonly target: string;
      readonly operation: "off" | "on" | "reboot";
      readonly reason: string;
      readonly timeoutMs: Millis;
      /** priority-fencing-delay, where it applies. */
      readonly delayMs?: Millis;
    }
  /** Fencing requests that the newest plan no longer contains. */
  | { readonly kind: "fencing-unwanted"; readonly keys: readonly string[] }
  | { readonly kind: "planned"; readonly plan: Plan; readonly transitionId: number }
  | { readonly kind: "settled" }
  | { readonly kind: "changed" }
  | Note;

export function toMember(node: string, message: NodeMessage): CoordinatorOutput {
  return { kind: "tell", node, message };
}

export type CoordinatorInput =
  | Tick
  /** Reports from members. */
  | { readonly kind: "status"; readonly status: LocalStatus }
  | { readonly kind: "delta"; readonly delta: StatusDelta }
  | { readonly kind: "result"; readonly result: OperationResult }
  | { readonly kind: "load"; readonly node: string; readonly part: number }
  /** The result of a fencing, or of an order that runs no agent. */
  | Extract<RunnerInput, { readonly kind: "done" | "fence-result" }>
  /** Something outside of the statuses may change the plan. */
  | { readonly kind: "replan"; readonly reason: string }
  /** The stored status of that member is stale. */
  | { readonly kind: "collect-anew"; readonly node: string };

/** The members of a new view with their incarnations, and the difference from the previous view. */
export interface MemberChange {
  readonly members: ReadonlyMap<string, number>;
  readonly lost: readonly string[];
  readonly joined: readonly string[];
}
