import type { BlockRecord } from "../../cib/block-records.ts";
import type { Note } from "../../core/note.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { ClusterBlocks } from "../blocks/cluster-blocks.ts";
import { managedBlocks } from "../blocks/managed-blocks.ts";
import type { Planner } from "../contracts/coordinator-ports.ts";
import type { TakePlan } from "../contracts/machine-inputs.ts";
import type { NodeOrder } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The access of `FailureRetries` to the rest of the node. */
export interface RetryPorts {
  readonly now: Instant;
  readonly wall: WallTime;
  readonly statuses: CollectedStatus;
  readonly definitionVersion: number;
  /** The definition and the overrides, to be compared by identity. */
  readonly operatorInput: readonly unknown[];
  /** The current plan, if the cluster has settled. */
  settledPlan(): Plan | undefined;
  policy(): PolicyDefinition;
  /** The blocks whose stop may run again. */
  blocks(): readonly BlockRecord[];
  /** The planner's current arguments. */
  input(): Parameters<Planner> | undefined;
  /** `take` is called within a later step, for an `answer`. */
  ask(input: Parameters<Planner>, take: TakePlan): void;
}

type WithoutTerm<T> = T extends unknown ? Omit<T, "term"> : never;

export type RetryOrder = WithoutTerm<
  Extract<NodeOrder, { kind: "forget" | "clear-failcount" | "set-attribute" | "unblock" }>
>;

export type RetryOutput =
  | { readonly kind: "order"; readonly node: string; readonly order: RetryOrder }
  | { readonly kind: "replan"; readonly reason: string }
  | Note;

export function retryPorts(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  blocks: ClusterBlocks,
): RetryPorts {
  const policy = () => activeDefinition.policy(node.cib, node.wall()).policy;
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
    get operatorInput() {
      return [node.definition, node.cib.overrides];
    },
    settledPlan: () =>
      node.by !== undefined && coordinator.settled ? coordinator.plan : undefined,
    policy,
    blocks: () => managedBlocks(blocks.list(), policy(), coordinator),
    input: () => coordinator.inputFor({}),
    ask: (input, take) =>
      node.events.add("questions", {
        kind: "ask",
        input,
        answer: (plan) => node.events.add("retries", { kind: "answer", plan, take }),
      }),
  };
}
