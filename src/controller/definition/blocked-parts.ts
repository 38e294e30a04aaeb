import { applyOverrides } from "../../cib/override-policy.ts";
import type { Override } from "../../model/cluster/cib.ts";
import type {
  LocationConstraint,
  PolicyDefinition,
} from "../../model/definition/policy-definition.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { type Unsupported, unsupportedParts } from "../../model/definition/unsupported.ts";

/** Replaces the agent of a connection, from which the planner would derive a node. It never runs. */
const PLACEHOLDER = { class: "ocf", provider: "paceline", type: "dummy" };

/**
 * Keeps the daemon from starting the unsupported parts of a stored definition. They stay in the policy,
 * so that their dependents do not start without them.
 */
export function withUnsupportedBlocked(policy: PolicyDefinition): PolicyDefinition {
  const parts = unsupportedParts(policy);
  if (parts.length === 0) return policy;
  // A remote node is never seen, so every start would wait for its fencing.
  const nodes = policy.nodes.filter(({ type }) => type !== "remote");
  const bans: LocationConstraint[] = [];
  const unmanaged: Override[] = [];
  for (const part of parts) {
    const { id, kind } = part;
    if (kind === "corosync" || kind === "booth") {
      // It may be active beside a separately installed corosync. An upgrade must not stop it.
      unmanaged.push({ id, kind: "unmanage", target: id, author: "paceline", at: 0 });
    } else if (kind !== "node") bans.push(...nodes.map(({ name }) => ban(part, name)));
  }
  const rest = applyOverrides(policy, unmanaged, 0).policy;
  const resources = rest.resources.map((each) => {
    const isConnection = parts.some(({ id, kind }) => id === each.id && kind === "connection");
    return isConnection ? { ...each, agent: PLACEHOLDER } : each;
  });
  return { ...rest, nodes, resources, constraints: [...rest.constraints, ...bans] };
}

function ban({ id, reason }: Unsupported, node: string): LocationConstraint {
  return {
    kind: "location",
    id: `unsupported:${id}:${node}`,
    resource: id,
    node,
    score: -INFINITY_SCORE,
    rules: [],
    discovery: "never",
    says: reason,
  };
}
