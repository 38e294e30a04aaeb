import type { DrbdResource } from "../../drbd/drbd-resources.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { resolvedResources } from "../../model/definition/resolved-resources.ts";
import { leavesOf, tiedFamilies } from "../../policy/resource-ties.ts";

/** The primitives that mandatory constraints tie to a DRBD resource, and that may therefore use its disk. */
export function diskUsers(policy: PolicyDefinition, { clone }: DrbdResource): string[] {
  return tiedFamilies(
    policy,
    (each) => each.kind === "clone" && !resolvedResources(policy).get(each.id)?.isPromotable,
  )
    .filter((family) => family.some(({ id }) => id === clone))
    .flatMap((family) => family.flatMap(leavesOf).map(({ id }) => id));
}
