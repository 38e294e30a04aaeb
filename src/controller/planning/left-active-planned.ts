import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Coordinator } from "./coordinator.ts";

/**
 * The resources that stay active on a leaving member, according to the plan that releases it. They are unmanaged,
 * in maintenance, or blocked after a failure.
 */
export function plannedLeftActive(coordinator: Coordinator, name: string): LeftActive[] {
  const placements = coordinator.plan?.placements ?? [];
  return placements.flatMap(({ resource, current, next }) => {
    // Once the cluster has settled, a resource that is still active there cannot be stopped.
    const { nodes, role } = coordinator.settled ? current : next;
    return role !== "Stopped" && nodes.includes(name) ? [{ resource, role }] : [];
  });
}
