import type { Node, Resource } from "../state/entities.ts";
import type { CloneConfig, ResourceConfig } from "../state/resource-config.ts";
import {
  isAnonymousClone,
  isBundled,
  stripInstance,
  subtree,
  topOf,
} from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { createInstance } from "./resources.ts";

/**
 * Finds the resource that a recorded history is of. Histories of anonymous clones carry no number
 * (or one that means nothing): they go to the instance that is active on the node, else to one
 * that is not active anywhere, else to a new orphan. `isCertain`: it is active on that node, though
 * the node is away.
 */
export function findRecorded(
  ws: WorkingSet,
  node: Node,
  id: string,
  isCertain = false,
): Resource | undefined {
  let resource = findById(ws, id);
  let top: Resource | undefined;
  if (resource === undefined) {
    const first = findById(ws, `${stripInstance(id)}:0`);
    if (first !== undefined && !first.cloneConfig.isUnique) {
      resource = first;
      top = topOf(first);
    }
  } else if (resource.variant !== "primitive") {
    return undefined;
  } else top = topOf(resource);
  if (top !== undefined && isAnonymousClone(top)) {
    resource = isBundled(top)
      ? bundleInstance(top, node)
      : findInstance(ws, node, top, stripInstance(id), isCertain);
  }
  if (resource !== undefined && id !== resource.id) resource.found.historyId = id;
  return resource;
}

/**
 * What ran in a surplus replica of a bundle is an orphan with the very id under which the others are
 * recorded: one of those goes before it, once it is known to have such a record.
 */
function findById(ws: WorkingSet, id: string): Resource | undefined {
  const found = ws.resourceById.get(id);
  if (!found?.found.orphan || found.parent !== undefined) return found;
  return ws.byBaseId.get(id)?.find((each) => each.found.historyId === id) ?? found;
}

/** The instance in the replica whose node that is. */
function bundleInstance(clone: Resource, node: Node): Resource | undefined {
  const replicas = clone.parent?.bundle?.replicas ?? [];
  return replicas.find((replica) => replica.node === node)?.child;
}

/** The member of an instance that carries that id in the definition. */
function memberOf(instance: Resource, baseId: string): Resource | undefined {
  for (const each of subtree(instance)) if (each.baseId === baseId) return each;
  return undefined;
}

function findInstance(
  ws: WorkingSet,
  node: Node,
  clone: Resource,
  baseId: string,
  isCertain: boolean,
): Resource {
  let found: Resource | undefined;
  let inactive: Resource | undefined;
  let skipInactive = false;
  for (const instance of clone.children) {
    const location = locationOf(instance);
    if (location === undefined) {
      if (inactive !== undefined || skipInactive || instance.blocked) continue;
      inactive = freeMember(instance, baseId, node);
    } else if (location === node) {
      found = memberOf(instance, baseId);
      if (found !== undefined && found.found.runningOn.length > 0) {
        // The clone was unique once: what else is recorded here is too many.
        skipInactive = true;
        found = undefined;
      } else if (found !== undefined) break;
    }
  }
  if (found === undefined && !skipInactive) found = inactive;
  if (
    found !== undefined &&
    !isCertain &&
    wastesInstance(ws, node, clone.cloneConfig, found.config)
  )
    found = undefined;
  return found ?? orphanInstance(ws, clone, baseId);
}

/** Skips those that a pending operation elsewhere has taken. */
function freeMember(instance: Resource, baseId: string, node: Node): Resource | undefined {
  const member = memberOf(instance, baseId);
  const pending = member?.found.pendingNode;
  return pending !== undefined && pending !== node ? undefined : member;
}

/** Where an instance is active or pending; instances do not migrate, so there is one place. */
function locationOf(instance: Resource): Node | undefined {
  for (const each of subtree(instance)) {
    if (each.found.runningOn.length > 0) return each.found.runningOn[0];
    if (each.children.length === 0 && each.found.pendingNode !== undefined)
      return each.found.pendingNode;
  }
  return undefined;
}

/**
 * Without a need for fencing, and with fewer instances than nodes, none is spent on a node that
 * is gone: it may start elsewhere at once.
 */
function wastesInstance(
  ws: WorkingSet,
  node: Node,
  cloneConfig: CloneConfig,
  config: ResourceConfig,
): boolean {
  if (config.needsFencing || node.kind === "guest") return false;
  if (node.online && !node.unclean) return false;
  return cloneConfig.max !== ws.nodes.length;
}

function orphanInstance(ws: WorkingSet, clone: Resource, baseId: string): Resource {
  const instance = createInstance(ws, clone)!;
  for (const each of subtree(instance)) ws.register(each);
  return memberOf(instance, baseId) ?? instance;
}
