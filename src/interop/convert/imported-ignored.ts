import type {
  PolicyDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { IGNORED_PROPERTIES, MOVED_TO_DEFAULTS } from "../../model/settings/ignored-properties.ts";
import { OPERATION_SETTINGS } from "../../model/settings/resource-settings.ts";
import { hintsOf } from "../../model/settings/setting.ts";
import { type ImportedOptions, withPlainValue } from "./imported-options.ts";

const OPERATION_HINTS = hintsOf(OPERATION_SETTINGS);

type Hints = Readonly<Record<string, string>>;

/** Converts options that would have no effect to their equivalents, and leaves out the others. */
export function importIgnored(policy: PolicyDefinition): ImportedOptions {
  const remarks = new Set<string>();
  const kept = (values: ReadonlyMap<string, string>, hints: Hints) => {
    const rest = new Map(values);
    for (const [name, hint] of Object.entries(hints)) {
      if (!rest.delete(name) || name in MOVED_TO_DEFAULTS) continue;
      remarks.add(`- ${name} has no effect here and is left out: ${hint}`);
    }
    return rest;
  };
  const keptSets = (sets: readonly AttributeSet[], hints: Hints) =>
    sets
      .map((set) => ({ ...set, values: kept(set.values, hints) }))
      .filter(({ values }) => values.size > 0);
  const primitive = (each: PrimitiveDefinition): PrimitiveDefinition => ({
    ...each,
    meta: withStartRequirement(each),
    operations: each.operations.map((operation) => ({
      ...operation,
      options: kept(operation.options, OPERATION_HINTS),
      meta: keptSets(operation.meta, OPERATION_HINTS),
    })),
  });
  const defaults = movedDefaults(policy, remarks);
  const converted = {
    ...policy,
    properties: keptSets(policy.properties, hintsOf(IGNORED_PROPERTIES)),
    resourceDefaults: defaults.resource,
    operationDefaults: keptSets(defaults.operation, OPERATION_HINTS),
    resources: policy.resources.map((each) => mapPrimitives(each, primitive)),
    templates: policy.templates.map(primitive),
  };
  return { policy: converted, remarks: [...remarks] };
}

/** An existing default takes precedence over the cluster option. */
function movedDefaults(policy: PolicyDefinition, remarks: Set<string>) {
  const defaults = { resource: policy.resourceDefaults, operation: policy.operationDefaults };
  for (const set of policy.properties.toSorted((a, b) => b.score - a.score)) {
    for (const [option, { section, name }] of Object.entries(MOVED_TO_DEFAULTS)) {
      const value = set.values.get(option);
      if (value === undefined) continue;
      const id = `${set.id}-${name}`;
      defaults[section] =
        set.rule === undefined
          ? withPlainValue(defaults[section], id, name, value)
          : [...defaults[section], { ...set, id, values: new Map([[name, value]]) }];
      remarks.add(`- ${option} is replaced by ${name} under defaults: ${section}`);
    }
  }
  return defaults;
}

function withStartRequirement({ id, meta, operations }: PrimitiveDefinition) {
  const value = operations.find(({ name }) => name === "start")?.options.get("requires");
  return value === undefined ? meta : withPlainValue(meta, `${id}-requires`, "requires", value);
}

function mapPrimitives<Resource extends ResourceDefinition>(
  resource: Resource,
  change: (primitive: PrimitiveDefinition) => PrimitiveDefinition,
): Resource {
  if (resource.kind === "primitive") return { ...resource, ...change(resource) };
  if (resource.kind === "group") return { ...resource, members: resource.members.map(change) };
  if (resource.child === undefined) return resource;
  return { ...resource, child: mapPrimitives(resource.child, change) };
}
