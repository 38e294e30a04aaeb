import type { Resource } from "./entities.ts";
import type { WorkingSet } from "./working-set.ts";

/**
 * Whether the nodes with quorum may take the resource over without fencing this partition first. Only its stop here
 * then prevents a second owner, so no block may delay that stop. Pacemaker keeps its blocks.
 */
export function mustGiveUp({ quorate, options }: WorkingSet, { config }: Resource): boolean {
  if (quorate || options.fencingEnabled || !(config.needsQuorum || config.needsFencing))
    return false;
  return options.noQuorumPolicy === "stop" || options.noQuorumPolicy === "demote";
}
