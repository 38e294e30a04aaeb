import { confirmStoppedCommand } from "../../model/agents/stop-block.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Resource } from "../state/entities.ts";
import { addLocation } from "../state/nodes.ts";
import { isAnonymousClone, topOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { markKnown } from "./history.ts";

/**
 * Bans the resources in `status.blocks` from every node on which they are not active. Pacemaker's `on-fail=block`
 * would cost more than that resource: it counts as started, so its dependents may start, and the resources that it
 * depends on can neither recover nor stop when quorum is lost. Must run after all histories are unpacked.
 */
export function unpackBlocks(ws: WorkingSet): void {
  for (const { resource: id, node: name, hasRun } of ws.status.blocks ?? []) {
    const instances = (ws.byBaseId.get(id) ?? []).filter(({ variant }) => variant === "primitive");
    const active = new Set(instances.flatMap(({ found }) => found.runningOn));
    const source = `blocked after a failed stop on ${name} (${confirmStoppedCommand(id)})`;
    for (const instance of instances) {
      const isLocal = hasRun && runsOnAllNodes(ws, instance);
      for (const node of ws.nodes) {
        if (node.name === name) markKnown(instance, node);
        else if (isLocal) continue;
        if (!active.has(node)) addLocation(ws, instance, node, -INFINITY_SCORE, source);
      }
    }
  }
}

/** An instance of such a clone never replaces that of another node. */
function runsOnAllNodes(ws: WorkingSet, instance: Resource): boolean {
  const top = topOf(instance);
  return isAnonymousClone(top) && top.cloneConfig.max >= ws.nodes.length;
}
