import { plainValue } from "../model/definition/plain-value.ts";
import type { PolicyDefinition } from "../model/definition/policy-definition.ts";
import { resolvedPrimitives } from "../model/definition/resolved-primitives.ts";

/** A primitive with LINBIT's agent. */
export interface DrbdResource {
  readonly id: string;
  readonly clone: string;
  /** Its name in DRBD's configuration. */
  readonly name: string;
  readonly configFile: string;
  /** Whether the agent gives a score to a copy that is merely Consistent. By default it does not. */
  readonly promotesConsistent: boolean;
}

export function drbdResources(policy: PolicyDefinition): DrbdResource[] {
  return resolvedPrimitives(policy).flatMap(({ id, top, agent, params }) => {
    const name =
      agent.provider === "linbit" && agent.type === "drbd" && plainValue(params, "drbd_resource");
    if (!name) return [];
    const scores = /^\s*(\d+)(?:\s+\d+){3}\s*$/.exec(
      plainValue(params, "adjust_master_score") ?? "",
    );
    const configFile = plainValue(params, "drbdconf") || "/etc/drbd.conf";
    return {
      id,
      clone: top,
      name,
      configFile,
      promotesConsistent: Number(scores?.[1]) > 0,
    };
  });
}
