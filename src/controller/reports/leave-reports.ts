import { warning } from "../../health/warning.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { fencingBefore } from "../../model/reports/plan-waits.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { LEAVE_TIMEOUT_MS } from "../leadership/leave-sequence.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { leftActiveOn } from "../planning/left-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/**
 * Warns of members that cannot leave yet, because their resources stop only after another node is fenced. That
 * fencing may fail indefinitely, and the operator who stops the service would see no explanation.
 */
export function leaveWarnings(
  node: NodeFacts,
  status: CollectedStatus,
  plan: Plan | undefined,
): StatusWarning[] {
  const leaving = [...node.members().keys()].filter((name) => status.isLeaving(name)).sort();
  return leaving.flatMap((name) => {
    const waits = plan === undefined ? [] : fencingBefore(plan, name);
    if (waits.length === 0) return [];
    const targets = [...new Set(waits.flatMap((wait) => wait.targets))].sort();
    const resources = [...new Set(waits.map((wait) => wait.resource))].sort();
    const values = { node: name, resources, targets, patienceMs: LEAVE_TIMEOUT_MS };
    return [warning("LEAVE_WAITS", values, { node: name })];
  });
}

/** Explains why resources stop, and members wait, while the cluster still has quorum. */
export function windDownWarnings(coordinator: Coordinator): StatusWarning[] {
  const { status } = coordinator;
  const nodes = status.memberNames().filter((name) => status.isLeaving(name));
  return coordinator.isWindingDown
    ? [warning("WINDING_DOWN", { nodes, patienceMs: LEAVE_TIMEOUT_MS })]
    : [];
}

/** Warns of nodes that left with active resources. An operator may know that these have stopped since. */
export function leftActiveWarnings(node: NodeFacts, status: CollectedStatus): StatusWarning[] {
  return node.definition.nodes.flatMap(({ name }) => {
    const resources = leftActiveOn(node, status, name).map(({ resource }) => resource);
    if (resources.length === 0 || node.members().has(name)) return [];
    const isLost = status.departure(name) === "lost";
    const values = { node: name, resources, ...(isLost && { isLost }) };
    return [warning("LEFT_ACTIVE", values, { node: name, severity: isLost ? "error" : "warn" })];
  });
}
