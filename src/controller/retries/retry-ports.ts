import type { Note } from "../../core/note.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { Planner } from "../contracts/coordinator-ports.ts";
import type { NodeOrder } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** What the retries may look at and ask for. */
export interface RetryPorts {
  readonly now: Instant;
  readonly wall: WallTime;
  readonly statuses: CollectedStatus;
  readonly definitionVersion: number;
  /** The plan in force, if nothing is left to do by it. */
  settledPlan(): Plan | undefined;
  policy(): PolicyDefinition;
  /** What a plan would be made from now. */
  input(): Parameters<Planner> | undefined;
  /** `take` is called within a later step, for an `answer`. */
  ask(input: Parameters<Planner>, take: TakePlan): void;
}

type TakePlan = (plan: Plan | undefined) => void;

export type RetryInput =
  | { readonly kind: "tick" }
  /** Nothing is left to do by the plan in force. */
  | { readonly kind: "settled" }
  /** The result of an operation has arrived. */
  | { readonly kind: "result"; readonly result: OperationResult }
  /** What was asked by `ask`; undefined: no such plan can be made. */
  | { readonly kind: "answer"; readonly plan: Plan | undefined; readonly take: TakePlan }
  /**
   * A node can't be fenced for a stop that failed there: the next plan has the stop tried again, and
   * one that fails has the node fenced again.
   */
  | { readonly kind: "fencing-failed"; readonly node: string }
  /** A person had failures forgotten: the pauses begin anew. */
  | { readonly kind: "cleaned-up" }
  /** Another node coordinates, or nobody. */
  | { readonly kind: "role-ended" };

type WithoutTerm<T> = T extends unknown ? Omit<T, "term"> : never;

export type RetryOrder = WithoutTerm<
  Extract<NodeOrder, { kind: "forget" | "clear-failcount" | "set-attribute" }>
>;

export type RetryOutput =
  | { readonly kind: "order"; readonly node: string; readonly order: RetryOrder }
  | { readonly kind: "replan"; readonly reason: string }
  | Note;

export function retryPorts(
  node: ThisNode,
  force: ActiveDefinition,
  coordinator: Coordinator,
): RetryPorts {
  return {
    get now() {
      return node.now;
    },
    get wall() {
      return node.wall();
    },
    statuses: coordinator.status,
    get definitionVersion() {
      return node.cib.definition?.version ?? 0;
    },
    settledPlan: () =>
      node.by !== undefined && coordinator.settled ? coordinator.plan : undefined,
    policy: () => force.policy(node.cib, node.wall()).policy,
    input: () => coordinator.inputFor({}),
    ask: (input, take) =>
      node.events.add("questions", {
        kind: "ask",
        input,
        answer: (plan) => node.events.add("retries", { kind: "answer", plan, take }),
      }),
  };
}
