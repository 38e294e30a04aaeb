import type { FoundState, Node, Resource } from "./entities.ts";
import type { ResourceConfig } from "./resource-config.ts";
import { ROLE, type RoleRank } from "./roles.ts";

/** Read-only queries on resources of any variant. */

/** Returns the outermost clone or group, stopping below a bundle. */
export function topOf(resource: Resource): Resource {
  let top = resource;
  while (top.parent && top.parent.variant !== "bundle") top = top.parent;
  return top;
}

/** Returns the outermost ancestor, which may be a bundle. */
export function outermost(resource: Resource): Resource {
  let top = resource;
  while (top.parent) top = top.parent;
  return top;
}

export function isClone(resource: Resource | undefined): boolean {
  return resource?.variant === "clone";
}

export function isAnonymousClone(resource: Resource | undefined): boolean {
  return resource !== undefined && resource.variant === "clone" && !resource.cloneConfig.isUnique;
}

export function isUniqueClone(resource: Resource | undefined): boolean {
  return resource !== undefined && resource.variant === "clone" && resource.cloneConfig.isUnique;
}

/** A collective is a resource with instances: a clone or a bundle. */
export function isCollective(resource: Resource): boolean {
  return resource.variant === "clone" || resource.variant === "bundle";
}

/** Inside a bundle (the contained resource or an implicit one). */
export function isBundled(resource: Resource): boolean {
  return resource.parent !== undefined && outermost(resource).variant === "bundle";
}

/** The clone's instances, or the bundle's containers. */
export function instancesOf(resource: Resource): readonly Resource[] {
  return resource.bundle ? resource.bundle.replicas.map((r) => r.container) : resource.children;
}

/** The primitives of a tree, in order. */
export function primitivesOf(resource: Resource, found: Resource[] = []): Resource[] {
  if (resource.variant === "primitive") found.push(resource);
  for (const child of resource.children) primitivesOf(child, found);
  return found;
}

/** Returns the current or next role. A group or clone has the highest role of its members. */
export function roleOf(resource: Resource, current: boolean): RoleRank {
  if (resource.variant === "primitive")
    return current ? resource.found.role : resource.assignment.nextRole;
  // Pacemaker gives a bundle no role of its own.
  if (resource.bundle) return ROLE.unknown;
  let highest: RoleRank = ROLE.unknown;
  for (const child of resource.children) {
    const role = roleOf(child, current);
    if (role > highest) highest = role;
  }
  return highest;
}

/** Whether the resource may be running. With `all`, every member must be. */
export function isActive(resource: Resource, all: boolean): boolean {
  if (resource.variant === "primitive") {
    return resource.found.runningOn.some(
      (node) => node.unclean || node.online || !resource.managed,
    );
  }
  const members = resource.bundle ? bundleMembers(resource) : resource.children;
  for (const member of members) {
    const active = isActive(member, all);
    if (all && !active) return false;
    if (!all && active) return true;
  }
  return all;
}

function bundleMembers(resource: Resource): Resource[] {
  const members: Resource[] = [];
  for (const replica of resource.bundle!.replicas) {
    for (const member of [replica.child, replica.ip, replica.container, replica.remote]) {
      if (member) members.push(member);
    }
  }
  return members;
}

function collectLocations(resource: Resource, current: boolean, found: Set<Node>): void {
  if (resource.variant === "primitive") {
    if (current) for (const node of resource.found.runningOn) found.add(node);
    else if (resource.assignment.node) found.add(resource.assignment.node);
    return;
  }
  for (const child of instancesOf(resource)) collectLocations(child, current, found);
}

/** Returns the current or the assigned nodes. */
export function locationsOf(resource: Resource, current: boolean): Set<Node> {
  const found = new Set<Node>();
  collectLocations(resource, current, found);
  return found;
}

/** Returns the current or the assigned node, if there is exactly one. */
export function locationOf(resource: Resource, current: boolean): Node | undefined {
  if (resource.variant === "primitive") {
    if (!current) return resource.assignment.node;
    return resource.found.runningOn.length === 1 ? resource.found.runningOn[0] : undefined;
  }
  const nodes = locationsOf(resource, current);
  return nodes.size === 1 ? nodes.values().next().value : undefined;
}

/** A resource's current node, the number of nodes it is active on, and how many of them are clean. */
export interface ActiveNode {
  readonly node: Node | undefined;
  readonly all: number;
  readonly clean: number;
}

function runningNodes(resource: Resource): readonly Node[] {
  if (resource.variant === "primitive") return resource.found.runningOn;
  return [...locationsOf(resource, true)];
}

/**
 * Determines the current node: the source of a migration in progress, otherwise the first active
 * node. A resource that needs no fencing prefers the first clean one.
 */
export function activeNode(resource: Resource): ActiveNode {
  let active: Node | undefined;
  let clean = 0;
  const nodes = runningNodes(resource);
  for (const node of nodes) {
    const happy = node.online && !node.unclean;
    if (happy) clean++;
    if (resource.found.partialMigrationSource) {
      if (node === resource.found.partialMigrationSource) active = node;
    } else if (!resource.config.needsFencing) {
      if (happy && (!active?.online || active.unclean)) active = node;
    }
    active ??= node;
  }
  return { node: active, all: nodes.length, clean };
}

export function currentNode(resource: Resource): Node | undefined {
  if (resource.variant === "primitive" && resource.found.runningOn.length <= 1)
    return resource.found.runningOn[0];
  return activeNode(resource).node;
}

/** Whether the resource or any descendant is blocked. */
export function anyBlocked(resource: Resource): boolean {
  return resource.blocked || resource.children.some(anyBlocked);
}

export function didFail(resource: Resource): boolean {
  return resource.found.failed || resource.children.some(didFail);
}

/** Whether the resource counts as active only because a probe failed. */
export function isActiveOnlyByFailedProbe({ runningOn, histories }: FoundState): boolean {
  return runningOn.every((node) => {
    const done = (histories[node.index]?.entries ?? []).filter(
      ({ record }) => record.rc === 0 || record.rc === 8,
    );
    const last = (names: readonly string[]) =>
      done.findLastIndex(({ record }) => names.includes(record.operation));
    return last(RUNS_AFTER) <= last(STOPPED_AFTER);
  });
}

const RUNS_AFTER = ["start", "monitor", "promote", "demote", "migrate_from"];
const STOPPED_AFTER = ["stop", "migrate_to"];

/** Returns the resource and its descendants. */
export function subtree(resource: Resource, found: Resource[] = []): Resource[] {
  found.push(resource);
  for (const child of resource.children) subtree(child, found);
  return found;
}

/** An id without its instance number: `web:12` is `web`. */
export function stripInstance(id: string): string {
  return id.replace(/:\d*$/, "");
}

/** Whether a connection uses the address of its container's host. */
export function followsContainer(config: ResourceConfig): boolean {
  return config.isRemoteConnection && /^#uname$/i.test(config.params.get("addr") ?? "");
}

/** Returns the assigned node of a connection's container, or else its current node. */
export function containerHost(connection: Resource): Node | undefined {
  const container = connection.container;
  return container?.assignment.node ?? container?.found.runningOn[0];
}

export function isAncestor(resource: Resource, of: Resource): boolean {
  for (let parent = of.parent; parent; parent = parent.parent) if (parent === resource) return true;
  return false;
}
