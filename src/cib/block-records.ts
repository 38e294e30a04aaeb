import type { StopBlock } from "../model/agents/stop-block.ts";
import type { Cib } from "../model/cluster/cib.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";

/** A cluster attribute: the keys of the configurations that have run, oldest first, separated by spaces. */
export const HAVE_RUN_RECORD = "#fencing-have-run";

/** A cluster attribute: a JSON list of `BlockRecord`. */
export const BLOCKS_RECORD = "#fencing-blocks";

export interface BlockRecord extends StopBlock {
  readonly node: string;
  /** As the node knows it: `web` or `web:0`. */
  readonly instance: string;
  /** The keys of the configuration that failed. */
  readonly keys: readonly string[];
  /** The defined primitives that must not start: the resource itself, or those that may be its new names. */
  readonly covered: readonly string[];
  /** The agent that the resource had when it was last defined. */
  readonly agent: AgentName | undefined;
  /** The other primitives with that agent. */
  readonly unrelated: readonly string[];
}

export function clusterAttribute({ attributes }: Cib, name: string): string | undefined {
  return attributes?.find((each) => each.node === undefined && each.name === name)?.value;
}

export function recordedBlocks(cib: Cib): readonly BlockRecord[] {
  try {
    const parsed: unknown = JSON.parse(clusterAttribute(cib, BLOCKS_RECORD) ?? "[]");
    return Array.isArray(parsed) ? parsed : [];
  } catch {
    // An earlier release lets clients set any attribute.
    return [];
  }
}
