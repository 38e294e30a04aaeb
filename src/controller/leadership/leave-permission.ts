import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { recordLeave } from "../fencing/departures.ts";
import type { Coordinator } from "../planning/coordinator.ts";

/**
 * When a coordinator allows a member to leave. As a rule the plan does, once everything is stopped there
 * (`do_shutdown`). Two kinds of members would wait for that forever:
 * 1. Those that the policy engine does not plan for: witnesses, and nodes outside of the definition.
 * 2. Those where something cannot be stopped because what depends on it is not managed.
 */

/** Whether the policy engine plans for a node. */
export function isPlanned(
  node: NodeFacts,
  activeDefinition: ActiveDefinition,
  name: string,
): boolean {
  if (name === node.self && activeDefinition.leftOutBy !== undefined) return false;
  const { nodes } = node.definition.policy;
  return nodes.some((each) => each.name === name && each.type === "member");
}

/** A member wants to leave: at once, if no plan will say that it may. */
export function releaseUnplanned(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  name: string,
): void {
  if (!isPlanned(node, activeDefinition, name)) release(node, coordinator, name);
}

/**
 * Nothing is left to do, and yet these were not let go: what is active there stays so. Where a stop has
 * failed the node tries it once more by itself, and says no goodbye if that fails too.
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
