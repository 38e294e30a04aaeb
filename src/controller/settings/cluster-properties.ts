import { isTrue, parseBoolean } from "../../core/written-boolean.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { writtenProperty } from "../../model/definition/property-values.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { PropertyName } from "../../model/settings/property-table.ts";

/** If an option depends on a rule, only the plan knows its value. */
function hasRule({ properties }: PolicyDefinition, name: PropertyName): boolean {
  return properties.some(({ rule, values }) => rule !== undefined && values.has(name));
}

export function stopsAllResources(policy: PolicyDefinition, plan: Plan | undefined): boolean {
  const name = "stop-all-resources";
  return hasRule(policy, name) && plan !== undefined
    ? plan.stopsAll === true
    : isTrue(writtenProperty(policy, name));
}

/** The value of `startup-fencing`. If it depends on a rule, it counts as enabled until there is a plan. */
export function hasStartupFencing(policy: PolicyDefinition, plan: Plan | undefined): boolean {
  const name = "startup-fencing";
  return hasRule(policy, name)
    ? plan?.trustsUnseen !== true
    : parseBoolean(writtenProperty(policy, name)) !== false;
}

/** Overrides a cluster option. It is removed from all other sets, since one may outrank any score. */
export function withProperty(
  policy: PolicyDefinition,
  name: PropertyName,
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
