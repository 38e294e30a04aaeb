import { unpromotedProblems } from "../../health/resource-problems.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { servedAfter } from "../forecast/plan-outcome.ts";
import type { Unedited } from "./new-watch.ts";

/**
 * The promotable primitives that may be about to get a primary. No plan shows that until an agent has set its
 * promotion score. A clone that has been without a primary for long is not among them.
 */
export function electing({ status, plan }: Unedited): string[] {
  const served = servedAfter(plan);
  const stuck = unpromotedProblems(status).flatMap(({ isExpected, rows = [] }) =>
    isExpected ? [] : rows,
  );
  const rows = status.resources.filter(
    (row) => row.promotable && served.get(row.resource) === "Started" && !stuck.includes(row),
  );
  return [...new Set(rows.map(({ resource }) => resource))];
}

/** The planner's input once every node may promote these primitives. */
export function afterElections(
  status: ClusterStatus,
  primitives: readonly string[],
): ClusterStatus {
  const scores = primitives.map((id) => [`master-${id}`, "1"] as const);
  const nodes = status.nodes.map((node) => ({
    ...node,
    attributes: new Map([...node.attributes, ...scores]),
  }));
  return { ...status, nodes };
}
