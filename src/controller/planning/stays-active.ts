import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Coordinator } from "./coordinator.ts";

/**
 * What is active on a member and stays so when it leaves, for nobody may stop it: unmanaged, in
 * maintenance, or blocked after a failure. As the plan has it that lets the member go.
 */
export function staysActive(coordinator: Coordinator, name: string): LeftActive[] {
  const placements = coordinator.plan?.placements ?? [];
  return placements.flatMap(({ resource, current, next }) => {
    // Nothing is left to do: what is to stop there and has not cannot.
    const { nodes, role } = coordinator.settled ? current : next;
    return role !== "Stopped" && nodes.includes(name) ? [{ resource, role }] : [];
  });
}
