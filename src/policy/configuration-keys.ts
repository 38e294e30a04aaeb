import { createHash } from "node:crypto";
import type { WallTime } from "../core/units.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { AgentName, PolicyDefinition } from "../model/definition/policy-definition.ts";
import { finish } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { digestOf } from "./unpack/digests.ts";
import { unpack } from "./unpack/unpack.ts";

const NO_PARAMETERS = digestOf(new Map());

/** Identifies an agent with its parameters. An OCF agent without parameters has only the resource's name to go by. */
export function configurationKey(instance: string, agent: AgentName, digest: string): string {
  const name = agent.class === "ocf" && digest === NO_PARAMETERS ? resourceIdOf(instance) : "";
  const text = [agent.class, agent.provider, agent.type, digest, name].join(" ");
  return createHash("sha256").update(text).digest("base64url").slice(0, 8);
}

export interface Configuration {
  readonly agent: AgentName;
  /** There are several if parameters depend on the node or the operation. */
  readonly keys: readonly string[];
}

const KNOWN = new WeakMap<PolicyDefinition, ReadonlyMap<string, Configuration>>();

/** The configurations of all primitives, by id. Rules are evaluated at the first call for a policy. */
export function configurationsOf(
  policy: PolicyDefinition,
  now: WallTime,
): ReadonlyMap<string, Configuration> {
  const known = KNOWN.get(policy);
  if (known !== undefined) return known;
  const status = { quorate: true, nodes: [], tickets: [] };
  const ws = new WorkingSet(policy, status, Math.floor(now / 1000));
  finish(unpack(ws));
  const found = new Map<string, Configuration>();
  for (const resource of ws.resourceById.values()) {
    const { agent } = resource.config;
    if (agent === undefined || found.has(resource.baseId)) continue;
    const digests = ws.nodes.flatMap((node) =>
      ["start", "monitor"].map((task) => ws.services.callOn(resource, node, task, 0).digest),
    );
    const keys = [...new Set(digests)].map((each) => configurationKey(resource.id, agent, each));
    found.set(resource.baseId, { agent, keys });
  }
  KNOWN.set(policy, found);
  return found;
}
