import { reasonNotServing } from "../lrm/serving-state.ts";
import { readReplication, reportAttribute } from "../model/agents/agent-report.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { primitivesIn } from "../model/definition/policy-definition.ts";
import { resourcesNeedingQuorum } from "../policy/address-resources.ts";
import { operationLimits } from "../policy/operation-limits.ts";
import { quickness } from "../policy/quick-resources.ts";
import { historyOf } from "./contracts/status-delta.ts";
import type { NodeParts } from "./node-parts.ts";
import { policyNow } from "./peers/effective-policy.ts";
import { chainTo } from "./state/failure-reports.ts";

export interface HealthQuestion {
  /** A primitive, group or clone. */
  readonly resource: string;
  readonly asReplica: boolean;
}

/**
 * Lists the reasons why a load balancer should not send a resource's clients to this node; undefined
 * for an unknown resource. It uses only local state, so an election does not affect the answer.
 */
export function resourceHealth(
  parts: NodeParts,
  { resource, asReplica }: HealthQuestion,
): string[] | undefined {
  const found = chainTo(parts.node.definition.policy.resources, resource).at(-1);
  if (found === undefined) return undefined;
  const ids = found.kind === "bundle" ? [] : primitivesIn(found).map(({ id }) => id);
  if (ids.length === 0) return undefined;
  return ids.flatMap((id) => {
    const reason = instanceProblem(parts, id, asReplica) ?? quorumProblem(parts, id);
    return reason === undefined ? [] : `${id} on ${parts.node.self}: ${reason}`;
  });
}

function instanceProblem(
  { node, planning: { executor } }: NodeParts,
  id: string,
  asReplica: boolean,
): string | undefined {
  const isPromotable = operationLimits(node.definition.policy).get(id)?.isPromotable === true;
  if (asReplica && !isPromotable) return "not a promotable resource";
  const active = executor.leftActive().filter(({ resource }) => resourceIdOf(resource) === id);
  if (active.length === 0) return "not running";
  const { history, attributes } = executor.status();
  const reasons = active.map(({ resource, role }) => {
    const reason = reasonNotServing(historyOf(resource, history));
    if (reason !== undefined || !isPromotable) return reason;
    if (!asReplica) return role === "Promoted" ? undefined : "not promoted";
    if (role === "Promoted") return "promoted";
    const report = attributes[reportAttribute("replication", id)];
    const state = report === undefined ? "following" : readReplication(report).state;
    return state === "following" ? undefined : `the replication state is ${state}`;
  });
  return reasons.includes(undefined) ? undefined : reasons[0];
}

/** Clients leave when this node releases its addresses, even if the stop still waits for another operation. */
function quorumProblem(
  { node, peers, host, definition }: NodeParts,
  id: string,
): string | undefined {
  const { released } = host.rights;
  if (released === undefined) return undefined;
  if (released === "quick" && !quickness(node.definition).quick.has(id)) return undefined;
  const { policy } = policyNow(node, peers, definition.active, node.wall());
  return resourcesNeedingQuorum(policy, node.self, node.wall()).has(id) ? "no quorum" : undefined;
}
