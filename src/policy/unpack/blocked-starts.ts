import { confirmStoppedCommand } from "../../model/agents/stop-block.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { ACT } from "../state/action-flags.ts";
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
  for (const { resource: id, node: name, hasRun, stopsOn } of ws.status.blocks ?? []) {
    const instances = instancesOf(ws, id);
    const active = new Set(instances.flatMap(({ found }) => found.runningOn));
    const source = `blocked after a failed stop on ${name} (${confirmStoppedCommand(id)})`;
    for (const instance of instances) {
      const isLocal = hasRun && runsOnAllNodes(ws, instance);
      for (const node of ws.nodes) {
        if (node.name === name) markKnown(instance, node);
        else if (isLocal) continue;
        if (!active.has(node) || stopsOn?.includes(node.name))
          addLocation(ws, instance, node, -INFINITY_SCORE, source);
      }
    }
  }
}

/**
 * A blocked resource cannot restart, so the plan must show its stop and the consequences. Returns the status to plan
 * with instead, if the finished plan has such a restart.
 */
export function withoutBlockedRestarts(ws: WorkingSet): ClusterStatus | undefined {
  const blocks = ws.status.blocks?.map((block) => {
    const { resource, hasRun, stopsOn = [] } = block;
    const restarting = instancesOf(ws, resource)
      .filter((instance) => !(hasRun && runsOnAllNodes(ws, instance)) && restarts(instance))
      .flatMap(({ assignment }) => assignment.node?.name ?? [])
      .filter((name) => !stopsOn.includes(name));
    return restarting.length === 0 ? block : { ...block, stopsOn: [...stopsOn, ...restarting] };
  });
  const isChanged = blocks?.some((block) => !ws.status.blocks?.includes(block));
  return blocks && isChanged ? { ...ws.status, blocks } : undefined;
}

function restarts({ actions, assignment }: Resource): boolean {
  return ["stop", "start"].every((task) =>
    actions.tasks
      .get(task)
      ?.some(
        (each) => each.node === assignment.node && !each.is(ACT.optional) && !each.is(ACT.pseudo),
      ),
  );
}

function instancesOf(ws: WorkingSet, id: string): Resource[] {
  return (ws.byBaseId.get(id) ?? []).filter(({ variant }) => variant === "primitive");
}

/** An instance of such a clone never replaces that of another node. */
function runsOnAllNodes(ws: WorkingSet, instance: Resource): boolean {
  const top = topOf(instance);
  return isAnonymousClone(top) && top.cloneConfig.max >= ws.nodes.length;
}
