import type { WallTime } from "../core/units.ts";
import { formatAgentName } from "../model/agents/agent-name.ts";
import type { ResourceSetup } from "../model/agents/resource-check.ts";
import type { ClusterStatus } from "../model/cluster/cluster-status.ts";
import type { AgentName, PolicyDefinition } from "../model/definition/policy-definition.ts";
import { INFINITY_SCORE } from "../model/definition/score.ts";
import { instanceMeta } from "./graph/agent-call.ts";
import { applyNodeCriteria, unpackLocation } from "./placement/location.ts";
import type { Node, Resource } from "./state/entities.ts";
import { finish } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { unpack } from "./unpack/unpack.ts";

/** By the id of the primitive, then by node. */
export type ResourceSetups = ReadonlyMap<string, ReadonlyMap<string, ResourceSetup>>;

/** The parameter in which an agent takes the name of an existing interface. */
const INTERFACE_PARAMS: Readonly<Record<string, string>> = {
  "ocf:paceline:vip": "nic",
  "ocf:heartbeat:IPaddr": "nic",
  "ocf:heartbeat:IPaddr2": "nic",
  "ocf:heartbeat:IPv6addr": "nic",
  "ocf:heartbeat:Route": "device",
};

/** Evaluates templates, defaults and rules for each primitive, on each node that its location constraints allow. */
export function resourceSetups(
  policy: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
): ResourceSetups {
  const ws = new WorkingSet(policy, status, Math.floor(now / 1_000));
  finish(unpack(ws));
  for (const each of policy.constraints) if (each.kind === "location") unpackLocation(ws, each);
  applyNodeCriteria(ws);
  const members = policy.nodes.flatMap(
    ({ name, type }) => (type === "member" && ws.nodeByName.get(name)) || [],
  );
  const setups = new Map<string, Map<string, ResourceSetup>>();
  for (const resource of ws.resourceById.values()) {
    const { baseId, config } = resource;
    const { agent } = config;
    if (!agent || config.isFenceDevice || config.isRemoteConnection || setups.has(baseId)) continue;
    const meta = { ...Object.fromEntries(config.meta), ...instanceMeta(resource) };
    const byNode = new Map<string, ResourceSetup>();
    for (const node of members.filter((each) => isAllowed(resource, each))) {
      const params = Object.fromEntries(ws.services.paramsOn(resource, node));
      const nic = interfaceOf(agent, params);
      byNode.set(node.name, { resource: baseId, agent, params, meta, ...(nic && { nic }) });
    }
    setups.set(baseId, byNode);
  }
  return setups;
}

function isAllowed(resource: Resource, { index }: Node): boolean {
  for (let each: Resource | undefined = resource; each !== undefined; each = each.parent) {
    const { allowed } = each.assignment;
    if (allowed.has(index) && allowed.get(index) <= -INFINITY_SCORE) return false;
  }
  return resource.assignment.allowed.has(index);
}

function interfaceOf(agent: AgentName, params: ResourceSetup["params"]): string | undefined {
  const name = INTERFACE_PARAMS[formatAgentName(agent)];
  if (name === undefined || params["network_namespace"]) return undefined;
  // `eth0:1` is the old alias notation.
  return params[name]?.trim().split(":")[0];
}
