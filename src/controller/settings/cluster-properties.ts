import { isTrue, parseBoolean } from "../../core/written-boolean.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { writtenProperty } from "../../model/definition/property-values.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { PropertyName } from "../../model/settings/property-table.ts";

/** If the option depends on a rule, only the plan knows its value. */
export function stopsAllResources(policy: PolicyDefinition, plan: Plan | undefined): boolean {
  const name = "stop-all-resources";
  const hasRule = policy.properties.some(
    ({ rule, values }) => rule !== undefined && values.has(name),
  );
  return hasRule && plan !== undefined
    ? plan.stopsAll === true
    : isTrue(writtenProperty(policy, name));
}

/** Whether `startup-fencing` applies to a node. If that option depends on a rule, it counts as enabled. */
export function isFencedIfUnseen({ choices, nodes, policy }: Definition, node: string): boolean {
  return (
    choices.fencingEnabled &&
    parseBoolean(writtenProperty(policy, "startup-fencing")) !== false &&
    nodes.some(({ name, role }) => name === node && role === "full")
  );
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
