import type { Action, Colocation, Node, Resource } from "../state/entities.ts";
import { topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** The text of the reasons shown to administrators. */

/** Explains why a node cannot run resources; returns undefined if it can. */
export function nodeProblem(node: Node): string | undefined {
  if (node.unclean) return `${node.name} must be fenced`;
  if (node.standbyOnFail) return `${node.name} is in standby after a failure`;
  if (node.pending) return `${node.name} is still joining`;
  if (node.isWitness) return `${node.name} is a witness`;
  if (node.standby) return `${node.name} is in standby`;
  if (node.shutdown) return `${node.name} is shutting down`;
  if (!node.online) return `${node.name} is offline`;
  return node.maintenance ? `${node.name} is in maintenance` : undefined;
}

/** Explains why a running resource was not assigned a node. */
export function whyStopped(ws: WorkingSet, resource: Resource, node: Node): string {
  if (ws.options.stopAllResources) return "stop-all-resources is set";
  if (resource.config.targetRole === ROLE.stopped) return "target-role is Stopped";
  if (resource.found.orphan) {
    return resource.parent === undefined || topOf(resource).found.orphan
      ? "it is no longer defined"
      : `${resource.parent.id} has too many instances`;
  }
  for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
    const missing = up.constraints.tickets.find(({ ticket }) => !ticket.granted || ticket.standby);
    if (missing)
      return `ticket ${missing.ticket.id} is ${missing.ticket.granted ? "in standby" : "not granted"}`;
  }
  return nodeProblem(node) ?? "no node may run it";
}

const DONE: Readonly<Record<string, string>> = {
  start: "started",
  running: "started",
  stop: "stopped",
  stopped: "stopped",
  promote: "promoted",
  promoted: "promoted",
  demote: "demoted",
  demoted: "demoted",
  stonith: "fenced",
  monitor: "probed",
};

/** Describes an action as the reason why another one is required or unrunnable. */
export function describeCause({
  resource,
  node,
  task,
  slot,
  constraintId,
  fenceOperation,
}: Action): {
  readonly necessary: string;
  readonly impossible: string;
} {
  const owner = resource?.id ?? node?.name;
  const done = fenceOperation === "on" ? "unfenced" : DONE[task];
  if (constraintId !== undefined) {
    return {
      necessary: `${constraintId} requires it`,
      impossible: `${constraintId}: too few can run`,
    };
  }
  if (owner === undefined || done === undefined) {
    return { necessary: `${slot} is required`, impossible: `${slot} cannot be done` };
  }
  return { necessary: `${owner} is to be ${done}`, impossible: `${owner} cannot be ${done}` };
}

/**
 * Names the source of a colocation score. A group's internal colocations are attributed to the
 * group.
 */
export function colocationSource({ id, dependent, explicit }: Colocation): string {
  const group = dependent.parent;
  const inside = !explicit && group?.variant === "group";
  return inside ? `group ${group.id} stays together` : `colocation ${id}`;
}

/** Explains a ban from a node that has no instance of the primary in the required role. */
export function noInstanceOf({ primary, primaryRole }: Colocation): string {
  const role = primaryRole === ROLE.promoted ? "promoted " : "";
  return `no ${role}instance of ${primary.id} there`;
}
