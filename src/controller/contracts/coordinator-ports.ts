import type { Tick } from "../../core/machine.ts";
import type { Note } from "../../core/note.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { LocalStatus, OperationResult } from "../../model/agents/operation.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { ClusterStatus, LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { Work } from "../../policy/state/work.ts";
import type { RunnerInput } from "../../transition/transition-events.ts";
import type { NodeMessage } from "./node-message.ts";
import type { StatusDelta } from "./status-delta.ts";

/** What the coordinator is given, and what it asks for. */

/** The policy engine, handed in so that a test may put another in its place. */
export type Planner = (
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options?: {
    /** Collect what every score is made of; costs time. */
    readonly explain?: boolean;
    /** Promotable clone to the nodes on which the plan under way promotes it. */
    readonly promoting?: ReadonlyMap<string, readonly string[]>;
    /** The partition has no quorum: what only a failed probe says to be here may run elsewhere. */
    readonly wary?: boolean;
    /** What the last plan had go back to a better node, now or later, by resource. */
    readonly failbacks?: ReadonlyMap<string, Failback> | undefined;
  },
) => Plan;

/** The same engine in slices (see PlanRun); it answers as the planner does. */
export type SlicedPlanner = (...input: Parameters<Planner>) => Work<Plan>;

/** A plan that is only looked at: as things are now, or with another policy, tickets or status. */
export interface Question {
  readonly policy?: PolicyDefinition;
  readonly tickets?: Cib["tickets"];
  /** The status as it would be. */
  readonly otherwise?: (status: ClusterStatus) => ClusterStatus;
  readonly explain?: boolean;
  /** From what is known so far, also while nothing may be decided. It takes a `policy`. */
  readonly isPartial?: boolean;
}

/** What the coordinator works from; all of it may change between two steps. */
export interface CoordinatorContext {
  readonly self: string;
  /** With the name it makes the keys of orders unique, whatever term they are of. */
  readonly incarnation: number;
  readonly planner: Planner;
  /** Without it every plan is made in one go. */
  readonly slicedPlanner?: SlicedPlanner | undefined;
  /** The definition in force with the overrides applied; undefined before there is any. */
  policy(wall: WallTime): { policy: PolicyDefinition; nextExpiry?: WallTime } | undefined;
  /** The part of a plan that may be carried out now; the same object if that is all of it. */
  restrict?(plan: Plan): Plan;
  cib(): Cib;
  /** Attributes of a node beside those that it tells of itself. */
  attributes?(node: string): Readonly<Record<string, string>>;
  /** The status as the policy engine is to see it. */
  prepared?(status: ClusterStatus): ClusterStatus;
  /** What waits to go back to a better node; without it every plan begins to wait anew. */
  readonly failbacks?: {
    readonly known: ReadonlyMap<string, Failback>;
    follow(plan: Plan): void;
  };
  /** What a node that left went on running. */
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
  /** Orders of fencing that the newest plan does not want any more. */
  | { readonly kind: "fencing-unwanted"; readonly keys: readonly string[] }
  | { readonly kind: "planned"; readonly plan: Plan; readonly transitionId: number }
  | { readonly kind: "settled" }
  | { readonly kind: "changed" }
  | Note;

export function toMember(node: string, message: NodeMessage): CoordinatorOutput {
  return { kind: "tell", node, message };
}

/** What the coordinator takes in while it is DC. */
export type CoordinatorInput =
  | Tick
  /** What members report. */
  | { readonly kind: "status"; readonly status: LocalStatus }
  | { readonly kind: "delta"; readonly delta: StatusDelta }
  | { readonly kind: "result"; readonly result: OperationResult }
  | { readonly kind: "load"; readonly node: string; readonly part: number }
  /** What came of an order that is no agent run, and of a fencing. */
  | Extract<RunnerInput, { readonly kind: "done" | "fence-result" }>
  /** Something outside of the statuses may change the plan. */
  | { readonly kind: "replan"; readonly reason: string }
  /** What is known of that member is void. */
  | { readonly kind: "collect-anew"; readonly node: string };

/** The members of a new view with their incarnations, and who was lost and who joined. */
export interface MemberChange {
  readonly members: ReadonlyMap<string, number>;
  readonly quorate: boolean;
  readonly lost: readonly string[];
  readonly joined: readonly string[];
}
