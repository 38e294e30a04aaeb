import { isTrue, parseBoolean } from "../../core/written-boolean.ts";
import type {
  CloneDefinition,
  GroupDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { canBeUnique } from "../../model/definition/resolved-resources.ts";
import { parseInterval } from "../rules/interval.ts";
import { mergeSets } from "../rules/merge-sets.ts";
import { type Assignment, type Node, Resource } from "../state/entities.ts";
import type { ConfiguredOperation } from "../state/history-entries.ts";
import { subtree, topOf } from "../state/resource-state.ts";
import { parseRole, ROLE } from "../state/roles.ts";
import { ScoreTable } from "../state/score-table.ts";
import type { Work } from "../state/work.ts";
import { DISCOVERY } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { unpackBundle } from "./bundles.ts";
import { suspectUnseen, utilizationValue } from "./config-nodes.ts";
import { countOr } from "./counts.ts";
import { resourceMeta } from "./meta-attributes.ts";
import { guestConnections } from "./remote-nodes.ts";
import { applyMeta } from "./resource-flags.ts";
import { ruleInput } from "./rule-input.ts";
import { expandTemplate } from "./templates.ts";

/**
 * Builds the resource tree: merges templates, inherits meta attributes and creates clone instances.
 * Invalid resources are skipped with a notice.
 */
export function* unpackResources(ws: WorkingSet): Work {
  const definitions = [...ws.definition.resources, ...guestConnections(ws.definition)];
  for (const definition of definitions) {
    const resource = unpackResource(ws, definition, undefined);
    if (resource === undefined) {
      ws.notice("error", "bad-resource", `${definition.id} is left out: it is invalid`);
      continue;
    }
    ws.resources.push(resource);
    const tree = subtree(resource);
    for (const each of tree) ws.register(each);
    yield tree.length;
  }
  for (const resource of ws.resources) linkContainers(ws, resource);
  ws.resources.sort((a, b) => b.assignment.priority - a.assignment.priority);
  if (ws.options.fencingEnabled && !ws.haveFenceDevice) {
    const message = "fencing is enabled but there is no fencing device: no resource can be started";
    ws.notice("error", "no-fence-device", message);
  }
}

/** Unpacks a resource and its descendants without registering them; returns undefined if invalid. */
export function unpackResource(
  ws: WorkingSet,
  definition: ResourceDefinition,
  parent: Resource | undefined,
  instance?: number,
): Resource | undefined {
  const expanded = definition.kind === "primitive" ? expand(ws, definition) : definition;
  if (expanded === undefined) return undefined;
  const id = instance === undefined ? expanded.id : `${expanded.id}:${instance}`;
  const resource = new Resource(id, expanded.id, expanded.kind);
  resource.config.definition = expanded;
  resource.parent = parent;
  resource.instance = instance;
  if (expanded.kind === "primitive") resource.config.agent = expanded.agent;
  const meta = resourceMeta(ws, resource);
  if (expanded.kind === "clone" && expanded.legacyMaster) meta.set("promotable", "true");
  if (instance !== undefined) meta.set("clone", String(instance));
  resource.config.meta = meta;
  resource.config.params = sharedParams(ws, resource, definition);
  resource.assignment.allowed = ScoreTable.empty(ws.nodes.length, ws.explain);
  applyMeta(ws, resource);
  resource.found.role = ROLE.stopped;
  if (!unpackVariant(ws, resource, expanded, meta, instance)) return undefined;
  const guest = resource.config.isRemoteConnection && resource.config.containerId !== undefined;
  if (ws.options.symmetric || guest) allowEverywhere(ws, resource);
  return resource;
}

function unpackVariant(
  ws: WorkingSet,
  resource: Resource,
  definition: ResourceDefinition,
  meta: Map<string, string>,
  instance: number | undefined,
): boolean {
  switch (definition.kind) {
    case "primitive":
      return unpackPrimitive(ws, resource, definition);
    case "group":
      return unpackGroup(ws, resource, definition, instance);
    case "clone":
      return unpackClone(ws, resource, meta);
    case "bundle":
      return unpackBundle(ws, resource, definition, (part) => unpackResource(ws, part, resource));
  }
}

/**
 * Allows every node with the score 0. Bundle nodes are the exception: resources unpacked before the
 * bundle do not see them, and later resources are banned from them.
 */
function allowEverywhere(ws: WorkingSet, resource: Resource): void {
  const alike = ws.hiddenNodes.size === 0 && ws.bundleNodes.size === 0;
  for (const each of subtree(resource)) {
    // A contained resource is allowed only on its own replica's node.
    if (each.assignment.exclusiveDiscovery) continue;
    if (alike) each.assignment.allowed.allowAll();
    else for (const node of ws.nodes) allowOn(ws, each.assignment, node);
  }
}

function allowOn(ws: WorkingSet, assignment: Assignment, node: Node): void {
  if (ws.hiddenNodes.has(node)) return;
  if (ws.bundleNodes.has(node)) forbidBundleNode(ws, assignment, node);
  else assignment.allowed.add(node.index, 0, "default");
}

function forbidBundleNode(ws: WorkingSet, assignment: Assignment, node: Node): void {
  // Keep the score that the bundle has set.
  if (assignment.allowed.has(node.index)) return;
  assignment.allowed.ban(node.index, "a bundle's own node");
  assignment.discovery ??= new Uint8Array(ws.nodes.length);
  assignment.discovery[node.index] = DISCOVERY.never;
}

/** Counts the nodes that are visible at this point of unpacking. */
function nodeCount(ws: WorkingSet): number {
  return ws.nodes.length - ws.hiddenNodes.size;
}

function expand(ws: WorkingSet, definition: PrimitiveDefinition): PrimitiveDefinition | undefined {
  const expanded = expandTemplate(ws.definition, definition);
  if (expanded === undefined) {
    const message = `${definition.id} refers to the unknown template ${definition.template}`;
    ws.notice("error", "no-template", message);
  } else if (definition.template !== undefined) {
    const users = ws.templateUsers.get(definition.template) ?? [];
    if (!users.includes(definition.id)) {
      ws.templateUsers.set(definition.template, [...users, definition.id]);
    }
  }
  return expanded;
}

/** Evaluates the parameters without a node. All instances of a definition share one map. */
function sharedParams(
  ws: WorkingSet,
  resource: Resource,
  definition: ResourceDefinition,
): ReadonlyMap<string, string> {
  const above = resource.parent?.config.params;
  const known = ws.sharedParams.get(definition);
  if (known !== undefined && known.above === above) return known.params;
  const params = paramsFor(ws, resource, undefined);
  ws.sharedParams.set(definition, { above, params });
  return params;
}

/** Evaluates the parameters for a node. The resource's own values override its ancestors'. */
export function paramsFor(
  ws: WorkingSet,
  resource: Resource,
  nodeAttributes: ReadonlyMap<string, string> | undefined,
): Map<string, string> {
  const params = new Map<string, string>();
  const input = ruleInput(ws, nodeAttributes === undefined ? {} : { nodeAttributes });
  for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
    mergeSets(params, up.config.definition?.params ?? [], input);
  }
  return params;
}

function unpackPrimitive(
  ws: WorkingSet,
  resource: Resource,
  definition: PrimitiveDefinition,
): boolean {
  resource.config.operations = configuredOperations(definition);
  const demands = new Map<string, string>();
  mergeSets(demands, definition.utilization, ruleInput(ws));
  for (const [name, value] of demands)
    resource.config.utilization.set(name, utilizationValue(value));
  if (demands.size > 0) ws.haveUtilization = true;
  const top = topOf(resource);
  if (top.variant !== "clone") return true;
  const agentClass = definition.agent?.class.toLowerCase();
  if (resource.cloneConfig.isUnique && !canBeUnique(definition.agent))
    forceAnonymous(ws, top, resource);
  if (!top.cloneConfig.isPromotable || agentClass === "ocf") return true;
  const message = `${resource.id} cannot be promotable: only OCF agents can`;
  ws.notice("error", "not-promotable", message);
  return false;
}

function forceAnonymous(ws: WorkingSet, clone: Resource, resource: Resource): void {
  const message = `${clone.id} cannot be globally unique: its agent class does not support that`;
  ws.notice("warn", "not-unique", message);
  clone.cloneConfig.maxPerNode = 1;
  clone.cloneConfig.max = Math.min(clone.cloneConfig.max, nodeCount(ws));
  for (const each of [...subtree(clone), resource]) {
    each.cloneConfig.isUnique = false;
    (each.config.meta as Map<string, string>).set("globally-unique", "false");
  }
}

function configuredOperations(definition: PrimitiveDefinition): ConfiguredOperation[] {
  return definition.operations.map((operation) => ({
    id: operation.id,
    name: operation.name,
    intervalMs: parseInterval(operation.interval) ?? 0,
    role: parseRole(operation.options.get("role")),
    enabled: parseBoolean(operation.options.get("enabled")) !== false,
    options: operation.options,
    meta: operation.meta,
    params: operation.params,
  }));
}

function unpackGroup(
  ws: WorkingSet,
  resource: Resource,
  definition: GroupDefinition,
  instance: number | undefined,
): boolean {
  for (const member of definition.members) {
    const child = unpackResource(ws, member, resource, instance);
    if (child !== undefined) resource.children.push(child);
  }
  return true;
}

function unpackClone(ws: WorkingSet, clone: Resource, meta: Map<string, string>): boolean {
  const { cloneConfig } = clone;
  if (cloneConfig.isPromotable) {
    cloneConfig.promotedMax = countOr(meta.get("promoted-max") ?? meta.get("master-max"), 1);
    cloneConfig.promotedMaxPerNode = countOr(
      meta.get("promoted-node-max") ?? meta.get("master-node-max"),
      1,
    );
  }
  cloneConfig.maxPerNode = countOr(meta.get("clone-node-max"), 1);
  // A unique clone loses its last instance with a new witness, wherever that runs. The first plan must show it.
  const leaving = cloneConfig.isUnique ? ws.nodes.filter(({ isWitness }) => isWitness).length : 0;
  cloneConfig.max = countOr(meta.get("clone-max"), Math.max(1, nodeCount(ws) - leaving));
  cloneConfig.isMaxWritten = meta.has("clone-max");
  cloneConfig.ordered = isTrue(meta.get("ordered"));
  cloneConfig.interleave = isTrue(meta.get("interleave"));
  if (!cloneConfig.isUnique && cloneConfig.maxPerNode > 1) {
    const message = `clone-node-max of ${clone.id} counts as 1: it is not globally unique`;
    ws.notice("warn", "bad-meta", message);
    cloneConfig.maxPerNode = 1;
  }
  // A minimal stickiness prevents needless moves of instances.
  if (!meta.has("resource-stickiness")) meta.set("resource-stickiness", "1");
  meta.set("globally-unique", String(cloneConfig.isUnique));
  // Even with clone-max 0, one instance is needed to match histories to the clone.
  const count = Math.max(1, cloneConfig.max);
  for (let i = 0; i < count; i++) if (createInstance(ws, clone) === undefined) return false;
  return true;
}

/** Adds the next instance to a clone; beyond clone-max it is an orphan. Not registered. */
export function createInstance(ws: WorkingSet, clone: Resource): Resource | undefined {
  const definition = clone.config.definition as CloneDefinition;
  const number = clone.children.length;
  const instance = unpackResource(ws, definition.child, clone, number);
  if (instance === undefined) return undefined;
  clone.children.push(instance);
  (instance.config.meta as Map<string, string>).set("clone-max", String(clone.cloneConfig.max));
  if (number >= clone.cloneConfig.max)
    for (const each of subtree(instance)) each.found.orphan = true;
  return instance;
}

/** Links resources to their containers, and connections to the nodes that they provide. */
export function linkContainers(ws: WorkingSet, resource: Resource): void {
  for (const each of subtree(resource)) {
    if (each.children.length > 0 || each.config.containerId === undefined) continue;
    if (each.config.containerId === each.id) continue;
    const container = ws.resourceById.get(each.config.containerId);
    if (container === undefined) {
      const message = `${each.id} refers to the unknown container ${each.config.containerId}`;
      ws.notice("error", "no-container", message);
      continue;
    }
    each.container = container;
    container.fillers.push(each);
  }
  linkConnection(ws, resource);
}

/**
 * Links a connection to its node. An unseen remote node is subject to startup fencing, whereas a
 * guest's state follows from its host's.
 */
export function linkConnection(ws: WorkingSet, resource: Resource): void {
  if (!resource.config.isRemoteConnection) return;
  const node = ws.nodeByName.get(resource.id);
  if (node === undefined) return;
  node.connection = resource;
  resource.remoteNode = node;
  if (resource.container === undefined) node.unclean = suspectUnseen(ws);
  else {
    node.kind = "guest";
    node.attributes.set("#kind", "container");
  }
}
