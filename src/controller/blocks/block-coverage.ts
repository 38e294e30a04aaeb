import type { BlockRecord } from "../../cib/block-records.ts";
import { isSameAgent } from "../../model/agents/agent-name.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Configuration } from "../../policy/configuration-keys.ts";

/**
 * Carries a block over to a definition. The block always covers the resource's own name. It also covers a new
 * resource with the same agent that replaces a covered one, or that has the parameters that failed.
 */
export function coveringIn(
  defined: ReadonlyMap<string, Configuration>,
  block: BlockRecord,
): BlockRecord {
  const withAgent = (wanted: BlockRecord["agent"]): string[] =>
    [...defined].flatMap(([id, { agent }]) => (wanted && isSameAgent(agent, wanted) ? id : []));
  const isReplaced = block.covered.some((id) => !defined.has(id));
  const unrelated = new Set(block.unrelated);
  const successors = withAgent(block.agent).filter(
    (id) =>
      !unrelated.has(id) &&
      (isReplaced || defined.get(id)!.keys.some((key) => block.keys.includes(key))),
  );
  const names = new Set([resourceIdOf(block.instance), ...block.covered, ...successors]);
  const covered = [...names].filter((id) => defined.has(id));
  const agent = defined.get(covered[0] ?? "")?.agent ?? block.agent;
  return { ...block, covered, agent, unrelated: withAgent(agent).filter((id) => !names.has(id)) };
}

/** The names under which an operator may know the block. */
export function namesOf({ instance, covered }: BlockRecord): string[] {
  return [instance, resourceIdOf(instance), ...covered];
}

/** The primitives that the status shows as blocked. */
export function reportedNames({ instance, covered }: BlockRecord): readonly string[] {
  return covered.length > 0 ? covered : [resourceIdOf(instance)];
}
