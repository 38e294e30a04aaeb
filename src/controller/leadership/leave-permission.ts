import { drainingWitnesses } from "../../cib/draining-witnesses.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { recordLeave } from "../fencing/departures.ts";
import type { Coordinator } from "../planning/coordinator.ts";

/**
 * Normally the plan allows a member to leave once its resources are stopped (`do_shutdown`). This
 * file handles the members that would wait for that forever:
 * 1. Witnesses and nodes outside the definition, which the policy engine does not plan for.
 * 2. Nodes with a resource that cannot be stopped because an unmanaged one depends on it.
 */

/** Whether the policy engine plans for a node. */
export function isPlanned(
  node: NodeFacts,
  activeDefinition: ActiveDefinition,
  name: string,
): boolean {
  if (name === node.self && activeDefinition.leftOutBy !== undefined) return false;
  if (drainingWitnesses(node.cib, node.definition).includes(name)) return true;
  const { nodes } = node.definition.policy;
  return nodes.some((each) => each.name === name && each.type === "member");
}

/** Allows a member to leave at once if no plan covers it, unless the cluster has to wind down first. */
export function releaseUnplanned(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  name: string,
): void {
  if (isPlanned(node, activeDefinition, name) || coordinator.isWindingDown) return;
  release(node, coordinator, name);
}

/**
 * Allows the remaining leaving members to go once the plan is complete; their resources stay
 * active. A node with a failed stop is excluded: it retries the stop itself, and says no goodbye if
 * that fails.
 */
export function releaseHeldUp(node: ThisNode, coordinator: Coordinator): void {
  const { status, plan } = coordinator;
  const failed = plan?.placements.filter((placement) => placement.failed) ?? [];
  const failedOn = new Set(failed.flatMap(({ current }) => current.nodes));
  for (const name of status.memberNames()) {
    const isHeldUp = status.isLeaving(name) && !status.isReleased(name);
    if (isHeldUp && !failedOn.has(name)) release(node, coordinator, name);
  }
}

function release(node: ThisNode, coordinator: Coordinator, name: string): void {
  const { by } = node;
  const { status } = coordinator;
  if (by === undefined) return;
  status.setReleased(name);
  const order = { kind: "shutdown", key: `leave:${name}`, term: by.term } as const;
  recordLeave(node, coordinator, name, () => node.send(name, { t: "order", by, order }));
}
