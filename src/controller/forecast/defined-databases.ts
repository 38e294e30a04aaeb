import { bestPlaced, MEMBERS_MAX } from "../../model/agents/confirming-site.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { resolvedPrimitives } from "../../model/definition/resolved-primitives.ts";
import type { Plan } from "../../model/reports/plan.ts";

export interface DefinedDatabase {
  readonly id: string;
  readonly primary: string;
  readonly confirmers: readonly string[];
  readonly needsReplica: boolean;
}

const AGENTS = ["postgresql", "mysql"];

function serversIn(policy: PolicyDefinition): { id: string; param: (name: string) => string }[] {
  return resolvedPrimitives(policy)
    .filter(({ agent }) => agent.provider === "paceline" && AGENTS.includes(agent.type))
    .map(({ id, params }) => ({ id, param: (name) => plainValue(params, name) ?? "" }));
}

/** Adds the promotion scores that the agents would set on the nodes in `never_promote`. */
export function withVetoes(policy: PolicyDefinition, status: ClusterStatus): ClusterStatus {
  const servers = serversIn(policy);
  const nodes = status.nodes.map((node) => {
    const vetoes = servers
      .filter(({ param }) => param("never_promote").split(/\s+/).includes(node.name))
      .map(({ id }) => [`master-${id}`, "-INFINITY"] as const);
    return { ...node, attributes: new Map([...node.attributes, ...vetoes]) };
  });
  return { ...status, nodes };
}

/** Predicts the reports of synchronous databases in a settled cluster. */
export function definedDatabases({ policy, nodes }: Definition, plan: Plan): DefinedDatabase[] {
  return serversIn(policy).flatMap(({ id, param }) => {
    const instances = plan.placements.filter(({ resource }) => resourceIdOf(resource) === id);
    const primary = instances.find(({ current }) => current.role === "Promoted")?.current.nodes[0];
    if (primary === undefined || param("durability") === "async") return [];
    const excluded = [primary, ...param("never_confirm").split(/\s+/)];
    const replicas = nodes
      .filter(({ name }) => instances.some(({ current }) => current.nodes.includes(name)))
      .flatMap(({ name }) => (excluded.includes(name) ? [] : name));
    const confirmers = bestPlaced(replicas, nodes, primary, param("confirm_at"));
    return {
      ...{ id, primary, confirmers: confirmers.slice(0, MEMBERS_MAX) },
      needsReplica: param("without_replica") !== "continue",
    };
  });
}
