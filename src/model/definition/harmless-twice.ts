import { isHostAddress } from "./host-address-agents.ts";
import type { PolicyDefinition } from "./policy-definition.ts";
import { resolvedResources } from "./resolved-resources.ts";

/** Whether a second instance of the primitive does no damage. False for a resource that is not defined. */
export function isHarmlessTwice(policy: PolicyDefinition, id: string): boolean {
  const resource = resolvedResources(policy).get(id);
  if (resource === undefined) return false;
  return resource.options.value("harmless-twice") ?? isHostAddress(resource.agent);
}
