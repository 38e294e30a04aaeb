import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { AgentName, PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { NodeReport } from "../../model/reports/simulated-state.ts";
import { reportOf } from "../../policy/outcome/simulation.ts";

/** The names that the what-if flags may refer to. */
export interface KnownNames {
  readonly nodes: ReadonlyMap<string, NodeReport["kind"]>;
  /**
   * The agent of each primitive and instance, including those found only in the operation history.
   */
  readonly resources: ReadonlyMap<string, AgentName>;
  /** Tickets that a constraint needs, or whose state is known. */
  readonly tickets: readonly string[];
}

/** Collects the names. `nowSeconds` is used to evaluate the definition's rules. */
export function knownNames(
  definition: PolicyDefinition,
  status: ClusterStatus,
  nowSeconds: number,
): KnownNames {
  const report = reportOf(definition, status, nowSeconds);
  const resources = new Map<string, AgentName>();
  for (const { history } of status.nodes) {
    for (const { resource, agentClass, agentProvider, agentType } of history) {
      const provider = agentProvider === undefined ? {} : { provider: agentProvider };
      resources.set(resource, { class: agentClass, ...provider, type: agentType });
    }
  }
  for (const { id, agent } of report.resources) {
    const name = agentNameOf(agent);
    resources.set(id, name);
    resources.set(resourceIdOf(id), name);
  }
  const needed = definition.constraints.flatMap((each) =>
    each.kind === "ticket" ? [each.ticket] : [],
  );
  return {
    nodes: new Map(report.nodes.map((node) => [node.name, node.kind])),
    resources,
    tickets: [...new Set([...needed, ...status.tickets.map((each) => each.id)])],
  };
}

/** Parses `class:provider:type` or `class:type`. */
function agentNameOf(text: string): AgentName {
  const [agentClass = "", ...rest] = text.split(":");
  const [provider, type] = rest.length > 1 ? rest : [undefined, rest[0]];
  return {
    class: agentClass,
    ...(provider === undefined ? {} : { provider }),
    type: type ?? "",
  };
}
