import type { Role } from "../../model/reports/plan.ts";
import type {
  ClusterReport,
  NodeReport,
  ResourceReport,
} from "../../model/reports/simulated-state.ts";
import type { Node, Resource } from "../state/entities.ts";
import { topOf } from "../state/resource-state.ts";
import { ROLE, roleName } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Reads the state before the plan out of a working set that has been unpacked. */
export function reportStatus(ws: WorkingSet): ClusterReport {
  const resources: ResourceReport[] = [];
  for (const resource of ws.resources) reportResource(resource, resources);
  return { nodes: ws.nodes.map(reportNode), resources };
}

function reportNode(node: Node): NodeReport {
  const { name, kind, online, standby, maintenance, unclean, pending } = node;
  return { name, kind, online, standby, maintenance, unclean, pending };
}

function reportResource(resource: Resource, into: ResourceReport[]): void {
  if (resource.variant === "bundle") {
    for (const replica of resource.bundle?.replicas ?? [])
      into.push(reportReplica(replica, resource));
    return;
  }
  for (const child of resource.children) reportResource(child, into);
  if (resource.variant !== "primitive") return;
  if (resource.found.orphan && resource.found.runningOn.length === 0) return;
  into.push(reportPrimitive(resource));
}

function reportPrimitive(resource: Resource): ResourceReport {
  const { found } = resource;
  const top = topOf(resource);
  const role = displayedRole(resource);
  const { parent } = resource;
  const { agent } = resource.config;
  const { pendingTask } = found;
  const names = found.runningOn.map((node) => node.name);
  return {
    id: resource.id,
    clone: top.variant === "clone" ? top.id : null,
    unique: resource.cloneConfig.isUnique,
    ...(parent?.variant === "group" ? { group: parent.baseId } : {}),
    role,
    nodes: role === "Stopped" ? [] : names,
    agent: [agent?.class, agent?.provider, agent?.type].filter(Boolean).join(":"),
    failed: found.failed,
    blocked: resource.blocked,
    managed: resource.managed,
    maintenance: resource.maintenance,
    orphan: found.orphan,
    ...(pendingTask === undefined ? {} : { pending: pendingTask }),
  };
}

type Replica = NonNullable<Resource["bundle"]>["replicas"][number];

/** A replica is shown with the role of its contained resource and the node of its container. */
function reportReplica(replica: Replica, bundle: Resource): ResourceReport {
  const { container, child } = replica;
  const report = reportPrimitive(child ?? container);
  const names = container.found.runningOn.map((node) => node.name);
  const running = container.found.role > ROLE.stopped && container.found.runningOn.length > 0;
  return {
    ...report,
    id: replica.remote === undefined ? container.id : `${bundle.id}-${replica.offset}`,
    clone: null,
    bundle: bundle.id,
    nodes: running && report.role !== "Stopped" ? names : [],
  };
}

/** An instance of a promotable clone that is not promoted is unpromoted. */
export function displayedRole(resource: Resource): Role {
  const promotable = topOf(resource).cloneConfig.isPromotable;
  if (resource.found.role === ROLE.started && promotable) return "Unpromoted";
  return roleName(resource.found.role);
}
