import { isTrue } from "../../core/written-boolean.ts";
import type {
  BundleDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { BundleReplica, Node, Resource } from "../state/entities.ts";
import { ScoreTable } from "../state/score-table.ts";
import { DISCOVERY } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";
import {
  addressResource,
  type BundlePlan,
  connectionAddress,
  containerResource,
  contentClone,
  planBundle,
} from "./bundle-parts.ts";
import { connectionDefinition } from "./remote-nodes.ts";

/** Unpacks an implicit or contained resource of the bundle; returns undefined if it is invalid. */
type UnpackPart = (definition: ResourceDefinition) => Resource | undefined;

interface BundleContext {
  readonly ws: WorkingSet;
  readonly bundle: Resource;
  readonly plan: BundlePlan;
  readonly unpackPart: UnpackPart;
}

/** Unpacks a bundle into its replicas and their implicit resources. */
export function unpackBundle(
  ws: WorkingSet,
  bundle: Resource,
  definition: BundleDefinition,
  unpackPart: UnpackPart,
): boolean {
  const plan = planBundle(definition);
  if (plan === undefined) return false;
  if (plan.perHost === 1) bundle.cloneConfig.isUnique = false;
  bundle.cloneConfig.interleave = isTrue(bundle.config.meta.get("interleave"));
  const clone = plan.child === undefined ? undefined : unpackPart(contentClone(plan, plan.child));
  if (plan.child !== undefined && clone === undefined) return false;
  const replicas: BundleReplica[] = [];
  for (let offset = 0; offset < plan.replicas; offset++) {
    const replica = unpackReplica({ ws, bundle, plan, unpackPart }, clone, offset);
    if (replica === undefined) return false;
    replicas.push(replica);
  }
  bundle.bundle = { replicas, childClone: clone, replicasPerHost: plan.perHost };
  if (clone !== undefined) {
    shareMeta(bundle, clone);
    bundle.children.push(clone);
  }
  return true;
}

/** Propagates the contained resource's `notify` and `container-attribute-target` to its parents. */
function shareMeta(bundle: Resource, clone: Resource): void {
  const name = "container-attribute-target";
  for (const child of clone.children) {
    if (child.config.notify) clone.config.notify = true;
    const target = child.config.meta.get(name);
    if (target === undefined) continue;
    (bundle.config.meta as Map<string, string>).set(name, target);
    (clone.config.meta as Map<string, string>).set(name, target);
    bundle.config.attributeTarget = target;
    clone.config.attributeTarget = target;
  }
}

function unpackReplica(
  context: BundleContext,
  clone: Resource | undefined,
  offset: number,
): BundleReplica | undefined {
  const { ws, bundle, plan, unpackPart } = context;
  const child = clone?.children[offset];
  const container = unpackPart(containerResource(plan, offset));
  if (container === undefined) return undefined;
  bundle.children.push(container);
  const address = addressResource(plan, offset);
  const ip = address === undefined ? undefined : unpackPart(address);
  if (ip !== undefined) bundle.children.push(ip);
  const node = ws.nodeByName.get(`${plan.id}-${offset}`);
  const inside =
    child === undefined || clone === undefined || node === undefined
      ? undefined
      : connect(context, { clone, child, container, node, offset });
  if (child !== undefined) {
    if (plan.addresses[offset] !== undefined) {
      (child.config.meta as Map<string, string>).set("external-ip", plan.addresses[offset]!);
      child.config.externalIp = plan.addresses[offset];
    }
    child.assignment.exclusiveDiscovery = true;
    // The container consumes the host's capacity, so it takes over the utilization.
    [container.config.utilization, child.config.utilization] = [
      child.config.utilization,
      container.config.utilization,
    ];
  }
  const replica: BundleReplica = {
    offset,
    container,
    ip,
    remote: inside,
    child,
    node: inside === undefined ? undefined : node,
  };
  container.replica = replica;
  return replica;
}

interface Contents {
  readonly clone: Resource;
  readonly child: Resource;
  readonly container: Resource;
  readonly node: Node;
  readonly offset: number;
}

/** Creates the connection to a replica's node, and restricts the contained instance to that node. */
function connect(
  { ws, bundle, plan, unpackPart }: BundleContext,
  { clone, child, container, node, offset }: Contents,
): Resource | undefined {
  const { address, port } = connectionAddress(plan, offset);
  const definition = connectionDefinition(node.name, container.id, {
    timeout: undefined,
    address,
    port,
    allowMigrate: undefined,
    managed: undefined,
  });
  ws.hiddenNodes.delete(node);
  ws.bundleNodes.add(node);
  child.assignment.allowed = ScoreTable.empty(ws.nodes.length, ws.explain);
  child.assignment.allowed.add(node.index, 500, "the replica's own node");
  child.assignment.discovery = new Uint8Array(ws.nodes.length);
  child.assignment.discovery[node.index] = DISCOVERY.exclusive;
  clone.assignment.allowed.ban(node.index, "a replica's own node");
  const remote = unpackPart(definition);
  if (remote === undefined) return undefined;
  for (const each of ws.nodes) {
    if (each.kind !== "remote" && each.kind !== "guest") continue;
    if (remote.assignment.allowed.has(each.index))
      remote.assignment.allowed.ban(each.index, "on cluster nodes only");
  }
  bundle.children.push(remote);
  remote.container = container;
  node.connection = remote;
  remote.remoteNode = node;
  node.kind = "guest";
  node.attributes.set("#kind", "container");
  return remote;
}
