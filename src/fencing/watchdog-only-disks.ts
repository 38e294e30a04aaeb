import type { Definition } from "../model/definition/definition.ts";
import { plainValue } from "../model/definition/plain-value.ts";
import {
  type ResolvedPrimitive,
  resolvedPrimitives,
} from "../model/definition/resolved-primitives.ts";
import { levelsFor } from "./device-use.ts";

const VOLUME_AGENTS = /^(LVM|LVM-activate|Raid1|mdraid|ZFS|iscsi|crypt)$/;

/** Block devices as the agent Filesystem takes them. DRBD's are not shared. */
const BLOCK_DEVICE = /^(\/dev\/(?!drbd)|-[UL]|--(uuid|label)|(PART)?(UUID|LABEL)=)/;

/** The resources that use a shared disk, if no device can fence this node. */
export function disksWithoutDevice({ policy, fencing, nodes }: Definition, node: string): string[] {
  const isWitness = nodes.some(({ name, role }) => name === node && role === "witness");
  if (isWitness || levelsFor(fencing, node).flat().length > 0) return [];
  return resolvedPrimitives(policy)
    .filter(usesDisk)
    .map(({ id }) => id);
}

function usesDisk({ agent, params }: ResolvedPrimitive): boolean {
  if (agent.type === "Filesystem") return BLOCK_DEVICE.test(plainValue(params, "device") ?? "");
  return VOLUME_AGENTS.test(agent.type) || agent.type.endsWith(".mount");
}
