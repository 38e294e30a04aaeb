import { unreadyResources } from "../../model/agents/agent-report.ts";
import type { Node, Resource } from "../state/entities.ts";
import { isAllowed } from "../state/nodes.ts";
import { isCollective, outermost, primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { NO_FAILBACK_STICKINESS } from "../unpack/resource-flags.ts";

/**
 * Keeps preferences from moving a resource to a node on which its agent expects the start to fail.
 *
 * 1. The other nodes get a bonus. A ban would prevent a failover, although the report may be outdated.
 * 2. The bonus never moves a group that is running.
 * 3. A colocated resource gets it only to stay where it is. Otherwise it could outweigh the promotion
 *    scores of a database, and choose a replica with older data.
 */
export function preferReadyNodes(ws: WorkingSet): void {
  const unready = new Map<Resource, Set<Node>>();
  for (const node of ws.nodes) {
    for (const id of unreadyResources(node.attributes)) {
      const top = ws.byBaseId.get(id)?.map(outermost)[0];
      if (top === undefined || isCollective(top)) continue;
      unready.set(top, (unready.get(top) ?? new Set<Node>()).add(node));
    }
  }
  for (const [top, nodes] of unready) addBonus(ws, top, nodes);
}

function addBonus(ws: WorkingSet, top: Resource, unready: ReadonlySet<Node>): void {
  const members = primitivesOf(top);
  const places = ws.nodes.filter((node) =>
    members.every(({ assignment }) => isAllowed(assignment.allowed, node)),
  );
  const ready = places.filter((node) => !unready.has(node));
  const avoided = places.filter((node) => unready.has(node));
  const isCurrent = (node: Node): boolean => top.found.runningOn.includes(node);
  if (avoided.length === 0 || avoided.some(isCurrent)) return;
  const isColocated = ws.colocations.some(
    ({ dependent, primary }) => (outermost(dependent) === top) !== (outermost(primary) === top),
  );
  if (isColocated && !ready.every(isCurrent)) return;
  const source = `not ready on ${avoided.map(({ name }) => name).join(", ")}`;
  for (const { index } of ready)
    members[0]!.assignment.allowed.add(index, NO_FAILBACK_STICKINESS, source);
}
