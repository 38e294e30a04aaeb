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
 * Finds the resource that a history belongs to. Histories of anonymous clones have no meaningful
 * instance number. They are matched to the instance active on the node, else to an inactive
 * instance, else to a new orphan. `isCertain` means that the resource is known to be active
 * although the node is offline.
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
 * The orphan from a surplus bundle replica has the id under which all replicas are recorded. An
 * instance known to use that history id takes precedence over it.
 */
function findById(ws: WorkingSet, id: string): Resource | undefined {
  const found = ws.resourceById.get(id);
  // An edit may have given the name of a running primitive to a group or a clone.
  if (ws.definition.earlier !== undefined && found && found.variant !== "primitive") {
    const namesakes = ws.byBaseId.get(found.baseId)!;
    return namesakes.find((each) => each.id === id && each.variant === "primitive");
  }
  if (!found?.found.orphan || found.parent !== undefined) return found;
  return ws.byBaseId.get(id)?.find((each) => each.found.historyId === id) ?? found;
}

/** Returns the instance of the replica that provides the node. */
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
        // The clone used to be unique. Further instances recorded on this node are orphans.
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

/** Skips a member that has a pending operation on another node. */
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
 * If a clone needs no fencing and has fewer instances than nodes, a lost node does not use up an
 * instance, so that the instance can start elsewhere at once.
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
