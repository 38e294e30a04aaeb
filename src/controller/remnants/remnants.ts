import type { BlockRecord } from "../../cib/block-records.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { reportedNames } from "../blocks/block-coverage.ts";
import type { ClusterBlocks } from "../blocks/cluster-blocks.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Overlaps } from "../fencing/overlaps.ts";
import { leftActiveOn } from "../planning/left-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** Everything that may still run on a node although no plan will stop it there. */
export interface Remnants {
  readonly node: string;
  /** It is absent or leaving. Otherwise its own status shows its unmanaged resources. */
  readonly isAway: boolean;
  /** The resources that keep running without its daemon, because they are unmanaged or in maintenance. */
  readonly unmanaged: readonly LeftActive[];
  /** The instances whose stop has failed. */
  readonly blocks: readonly BlockRecord[];
  /** The primitives that it still ran after it was recorded as off. */
  readonly stale: readonly string[];
}

/** The parts of a node that keep the records. */
interface Sources {
  readonly node: NodeFacts;
  readonly planning: { readonly coordinator: { readonly status: CollectedStatus } };
  readonly blocks: ClusterBlocks;
  readonly fencing: { readonly overlaps: Overlaps };
}

/**
 * Answers what may still run on a node. The planner, the forecast, the status and the checks of an edit all ask
 * here, so a new kind of record reaches all of them. `policy` is the one to which the blocks are applied.
 */
export function remnantsOn(sources: Sources, name: string, policy?: PolicyDefinition): Remnants {
  const { node, blocks, fencing } = sources;
  const { status } = sources.planning.coordinator;
  return {
    node: name,
    isAway: !node.members().has(name) || status.isLeaving(name),
    unmanaged: leftActiveOn(node, status, name),
    blocks: blocks.on(name, policy),
    stale: fencing.overlaps.unresolved(name)?.resources ?? [],
  };
}

/** The remnants on each defined node. */
export function allRemnants(sources: Sources, policy?: PolicyDefinition): Remnants[] {
  return sources.node.definition.nodes.map(({ name }) => remnantsOn(sources, name, policy));
}

/** The primitives that are protected only under their present names. A block follows a rename. */
export function namedRemnants({ isAway, unmanaged, stale }: Remnants): string[] {
  const left = isAway ? unmanaged.map(({ resource }) => resourceIdOf(resource)) : [];
  return [...new Set([...left, ...stale])];
}

/** The primitives that may run there without appearing in the node's own status. */
export function remnantNames(remnants: Remnants): string[] {
  const blocked = remnants.blocks.flatMap(reportedNames);
  return [...new Set([...namedRemnants(remnants), ...blocked])].sort();
}
