import { type PolicyDefinition, primitivesIn } from "../../model/definition/policy-definition.ts";
import { unsupportedParts } from "../../model/definition/unsupported.ts";
import { NOWHERE, type PlaceOf } from "./imported-options.ts";

/** Agents that work only under Pacemaker, each with its replacement. */
const INSTEAD: Readonly<Record<string, string>> = {
  ClusterMon: "`alerts:` reports events, and `paceline status` shows the cluster",
  NodeUtilization: "write the capacity of nodes under `nodes:` as `utilization`",
  "storage-mon": "run smartctl in a command check, and name that check in `requires`",
};

/** Remarks on resources that can't run here. */
export function foreignAgents(policy: PolicyDefinition, placeOf: PlaceOf = NOWHERE): string[] {
  const unsupported = unsupportedParts(policy).map(
    ({ id, owner, reason, hint }) => `- ${id}${placeOf(owner)} cannot run here: ${reason}; ${hint}`,
  );
  const foreign = policy.resources.flatMap(primitivesIn).flatMap(({ id, agent }) => {
    if (agent !== undefined && /^SAPHana(Controller)?$/.test(agent.type)) {
      return `- ${id}${placeOf(id)}: ${agent.type} is not tested with paceline, which provides only part of Pacemaker's tools (paceline help agents); test a takeover before production use`;
    }
    const instead = agent?.class === "ocf" ? INSTEAD[agent.type] : undefined;
    if (agent === undefined || instead === undefined) return [];
    return `- ${id}${placeOf(id)} can't run here (${agent.provider}:${agent.type}): ${instead}`;
  });
  return [...unsupported, ...foreign];
}
