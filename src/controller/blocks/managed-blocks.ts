import type { BlockRecord } from "../../cib/block-records.ts";
import { isTrue } from "../../core/written-boolean.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { writtenProperty } from "../../model/definition/property-values.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The blocks whose stop may run again. During maintenance, an operator may be starting the service by hand. */
export function managedBlocks(
  blocks: readonly BlockRecord[],
  policy: PolicyDefinition,
  { plan, status }: { readonly plan: Plan | undefined; readonly status: CollectedStatus },
): BlockRecord[] {
  if (plan === undefined || isTrue(writtenProperty(policy, "maintenance-mode"))) return [];
  return blocks.filter(({ node, covered }) => {
    const sets = policy.nodes.find(({ name }) => name === node)?.attributes ?? [];
    const maintenance = sets.map(({ values }) => values.get("maintenance"));
    if ([...maintenance, status.get(node)?.attributes["maintenance"]].some(isTrue)) return false;
    const own = plan.placements.filter(({ resource }) => covered.includes(resourceIdOf(resource)));
    return status.isMember(node) && own.every(({ managed }) => managed);
  });
}
