import { isTrue } from "../../core/written-boolean.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";

/** The value of a cluster option, ignoring sets with rules. Only the policy engine evaluates rules. */
export function propertyOf(policy: PolicyDefinition, name: string): string | undefined {
  return plainValue(policy.properties, name);
}

export function stopsAllResources(policy: PolicyDefinition): boolean {
  return isTrue(propertyOf(policy, "stop-all-resources"));
}

/** Overrides a cluster option. It is removed from all other sets, since one may outrank any score. */
export function withProperty(
  policy: PolicyDefinition,
  name: string,
  value: string,
): PolicyDefinition {
  const others = policy.properties.map((set) =>
    set.values.has(name)
      ? { ...set, values: new Map([...set.values].filter(([key]) => key !== name)) }
      : set,
  );
  const own = { id: `paceline-${name}`, score: 0, values: new Map([[name, value]]) };
  return { ...policy, properties: [own, ...others] };
}
