import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { HoldCodesOf } from "../../model/reports/hold-catalogue.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import type { NodeOrder } from "../contracts/node-message.ts";

/** The nodes and the deadline of a hold. The function of a hold returns undefined while there is nothing to wait for. */
export interface Wait {
  readonly nodes: readonly string[];
  /** When the wait ends by itself. */
  readonly until?: Instant | undefined;
}

export interface InputWait extends Wait {
  /** The primitives that are restricted; absent if all are. */
  readonly resources?: readonly string[];
  apply(status: ClusterStatus): ClusterStatus;
}

export interface ActionWait extends Wait {
  /** Whether the action is left out of the plan. Those that depend on it are left out too. */
  covers(action: PlanAction): boolean;
}

export interface OrderWait extends Wait {
  /** The order is refused with this reason, which follows the node's name. Otherwise it is kept until the wait ends. */
  readonly refusal?: string;
  /** Whether a kept order must be dropped. */
  isObsolete?(): boolean;
}

/** The holds that the coordinator applies by itself, and that are only reported here. */
type OwnCodes = "NO_STATUS" | "PLAN_RATE";

/**
 * One function for each hold of the catalogue, by its stage. A function only reads `Facts`: it is also called to
 * answer `status`, and to find out whether its wait has ended.
 */
export interface HoldRules<Facts> {
  readonly planning: Record<
    Exclude<HoldCodesOf<"planning">, OwnCodes>,
    (facts: Facts) => Wait | undefined
  >;
  readonly coordinator: Record<OwnCodes, (facts: Facts) => Wait | undefined>;
  readonly input: Record<
    HoldCodesOf<"input">,
    (facts: Facts, policy: PolicyDefinition) => InputWait | undefined
  >;
  readonly actions: Record<
    HoldCodesOf<"actions">,
    (facts: Facts, plan: Plan) => ActionWait | undefined
  >;
  readonly orders: Record<
    HoldCodesOf<"orders">,
    (facts: Facts, order: NodeOrder) => OrderWait | undefined
  >;
}

/** A wait for these nodes; undefined if there are none. */
export function waitFor(nodes: Iterable<string>, until?: Instant): Wait | undefined {
  const names = [...nodes];
  return names.length === 0 ? undefined : { nodes: names.sort(), until };
}

/** The same for the actions that `covers` selects. */
export function holdActions(
  nodes: Iterable<string>,
  covers: ActionWait["covers"],
  until?: Instant,
): ActionWait | undefined {
  const wait = waitFor(nodes, until);
  return wait && { ...wait, covers };
}

/** The same for moves: every active resource gets an infinite stickiness. */
export function holdMoves(nodes: Iterable<string>): InputWait | undefined {
  const wait = waitFor(nodes);
  return wait && { ...wait, apply: (status) => ({ ...status, staysPut: true }) };
}

/** The functions of one stage with their codes, in order. */
export function entriesOf<Key extends string, Value>(table: Record<Key, Value>): [Key, Value][] {
  return Object.entries(table) as [Key, Value][];
}

/** The next time at which one of the waits ends by itself. */
export function nextEnd(now: Instant, waits: readonly (Wait | undefined)[]): Instant | undefined {
  return earliest(waits.map((wait) => ((wait?.until ?? now) > now ? wait?.until : undefined)));
}
