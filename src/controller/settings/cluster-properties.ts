import { plainValue } from "../../model/definition/plain-value.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";

/** A cluster option as it holds by the sets without a rule; the engine itself evaluates rules. */
export function propertyOf(policy: PolicyDefinition, name: string): string | undefined {
  return plainValue(policy.properties, name);
}

/**
 * The policy with one cluster option replaced, whatever its own sets say of it: among them one may
 * rank above any score.
 */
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
