import type {
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";

/** Unfencing becomes the default requirement if any attribute set requires or provides it. */
export function wantsUnfencing(definition: PolicyDefinition): boolean {
  if (definition.providesUnfencing === true) return true;
  const mentions = (sets: readonly AttributeSet[]) =>
    sets.some(
      ({ values }) =>
        values.get("requires") === "unfencing" || values.get("provides") === "unfencing",
    );
  if (mentions(definition.resourceDefaults)) return true;
  const within = (resource: ResourceDefinition): boolean => {
    if (mentions(resource.meta)) return true;
    if (resource.kind === "group") return resource.members.some(within);
    if (resource.kind === "primitive") return false;
    return resource.child !== undefined && within(resource.child);
  };
  return definition.resources.some(within) || definition.templates.some(within);
}
