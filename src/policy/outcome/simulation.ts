import type { WallTime } from "../../core/units.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type {
  ClusterReport,
  NodeReport,
  SimulatedPlan,
} from "../../model/reports/simulated-state.ts";
import { finish } from "../state/work.ts";
import { WorkingSet } from "../state/working-set.ts";
import { unpack } from "../unpack/unpack.ts";
import { applyPlan } from "./apply-plan.ts";
import { reportStatus } from "./report.ts";

/** One run of the engine: the initial state, the plan and the resulting state. */
export interface Simulation extends SimulatedPlan {
  /** The status after the plan, usable as the input of another run. */
  readonly outcome: ClusterStatus;
}

export type Planner = (
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options?: { readonly explain?: boolean; readonly sanitized?: boolean },
) => Plan;

/** Computes a plan and simulates its execution. */
export function simulate(
  planner: Planner,
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  explain = false,
): Simulation {
  const plan = planner(definition, status, now, { explain, sanitized: true });
  const seconds = Math.floor(now / 1000);
  const outcome = applyPlan(definition, status, plan, seconds);
  const before = reportOf(definition, status, seconds);
  const after = reportOf(definition, outcome, seconds);
  return { before, plan, after: { ...after, nodes: withLost(before.nodes, after.nodes) }, outcome };
}

/** Keeps nodes that disappear during the plan in the report, as offline. */
function withLost(before: readonly NodeReport[], after: readonly NodeReport[]): NodeReport[] {
  const names = new Set(after.map((node) => node.name));
  const lost = before.filter((node) => !names.has(node.name));
  return [...after, ...lost.map((node) => ({ ...node, online: false, pending: false }))];
}

export function reportOf(
  definition: PolicyDefinition,
  status: ClusterStatus,
  nowSeconds: number,
): ClusterReport {
  const ws = new WorkingSet(definition, status, nowSeconds);
  finish(unpack(ws));
  return reportStatus(ws);
}
