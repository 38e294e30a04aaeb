import { parseBoolean } from "../../core/written-boolean.ts";
import type {
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { type OptionName, writtenTexts } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { ImportedOptions, PlaceOf } from "./imported-options.ts";

/**
 * Adds remarks on stopped and unmanaged resources, with the equivalent commands. The settings stay
 * in the definition, because the resources would start before anyone could run those commands.
 */
export function importStops(policy: PolicyDefinition, placeOf: PlaceOf): ImportedOptions {
  const remarks = [
    ...policy.resources.flatMap((resource) => remarksFor(resource, placeOf)),
    ...policy.properties.flatMap(clusterRemarks),
  ];
  return { policy: withoutStarted(policy), remarks };
}

const COMMANDS: readonly (readonly [name: OptionName, command: string, was: string])[] = [
  ["target-role", "stop", "was stopped"],
  ["is-managed", "unmanage", "was unmanaged"],
  ["maintenance", "maintenance", "was in maintenance"],
];

function remarksFor(resource: ResourceDefinition, placeOf: PlaceOf): string[] {
  const { id, meta } = resource;
  // Stopped fence devices are reported by `importDevices`.
  if (resource.kind === "primitive" && resource.agent?.class === "stonith") return [];
  const own = COMMANDS.flatMap(([name, command, was]) => {
    const value = writtenTexts(meta, name)[0];
    if (value === undefined || !isSet(name, value)) return [];
    return `- ${id} ${was}${placeOf(id)}, and "${name}: ${value}" preserves that; to set it by hand instead, remove that and run: paceline resource ${command} ${id}`;
  });
  return [...own, ...childrenOf(resource).flatMap((child) => remarksFor(child, placeOf))];
}

function isSet(name: OptionName, value: string): boolean {
  if (name === "target-role") return value.toLowerCase() === "stopped";
  return parseBoolean(value) === (name === "maintenance");
}

function clusterRemarks({ values }: AttributeSet): string[] {
  return ["maintenance-mode", "stop-all-resources"]
    .filter((name) => parseBoolean(values.get(name) ?? "") === true)
    .map(
      (name) =>
        `- ${name} was on, and still is: remove it when the cluster should start its resources`,
    );
}

function childrenOf(resource: ResourceDefinition): readonly ResourceDefinition[] {
  if (resource.kind === "group") return resource.members;
  if (resource.kind === "primitive" || resource.child === undefined) return [];
  return [resource.child];
}

/**
 * Removes the `target-role=Started` that `crm resource start` leaves, unless another target role is
 * in use.
 */
function withoutStarted(policy: PolicyDefinition): PolicyDefinition {
  const all = (resource: ResourceDefinition): readonly AttributeSet[] => [
    ...resource.meta,
    ...childrenOf(resource).flatMap(all),
  ];
  const sets = [...policy.resources, ...policy.templates].flatMap(all);
  const roles = writtenTexts([...sets, ...policy.resourceDefaults], "target-role");
  const hasOtherRole = roles.some((role) => role.toLowerCase() !== "started");
  if (hasOtherRole) return policy;
  return { ...policy, resources: policy.resources.map(withoutRole) };
}

function withoutRole<Resource extends ResourceDefinition>(resource: Resource): Resource {
  const meta = resource.meta.flatMap((set): AttributeSet[] => {
    const values = new Map([...set.values].filter(([name]) => name !== "target-role"));
    return values.size === 0 && set.values.size > 0 ? [] : [{ ...set, values }];
  });
  if (resource.kind === "group") {
    return { ...resource, meta, members: resource.members.map(withoutRole) };
  }
  if (resource.kind === "primitive" || resource.child === undefined) return { ...resource, meta };
  return { ...resource, meta, child: withoutRole(resource.child) };
}
