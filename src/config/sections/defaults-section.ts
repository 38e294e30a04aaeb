import type { SafetyChoices } from "../../model/definition/definition.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { MAIN_PROPERTIES } from "../../model/definition/set-order.ts";
import { readAttributeSets } from "../values/attribute-sets.ts";
import { CLUSTER_OPTIONS } from "../values/cluster-options.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { OPERATION_OPTIONS, RESOURCE_DEFAULTS } from "../values/resource-options.ts";
import { readMap } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import { effectiveProperties } from "./effective-properties.ts";

const DEFAULTS_EXAMPLE = "defaults: { resource: { resource-stickiness: 100 } }";

export interface PropertiesSource {
  readonly sets: readonly AttributeSet[];
  /** Where each option is set. */
  readonly spans: ReadonlyMap<string, Span>;
}

/** Reads `properties`: the cluster options. */
export function readProperties(
  context: LoadContext,
  entry: YamlEntry | undefined,
): PropertiesSource {
  const spans = new Map<string, Span>();
  if (entry === undefined) return { sets: [], spans };
  const places = new Map<string, Span[]>();
  const sets = readAttributeSets(context, entry.value, {
    id: MAIN_PROPERTIES,
    label: "properties",
    example: "properties: { no-quorum-policy: stop }",
    span: entry.keySpan,
    table: CLUSTER_OPTIONS,
    visit: (name, _value, { keySpan }) => {
      spans.set(name, keySpan);
      places.set(name, [...(places.get(name) ?? []), keySpan]);
    },
  });
  return { sets: context.simulation ? sets : effectiveProperties(context, sets, places), spans };
}

/** Reads `defaults` for resources and operations. */
export function readDefaults(
  context: LoadContext,
  entry: YamlEntry | undefined,
): Pick<PolicyDefinition, "resourceDefaults" | "operationDefaults"> {
  const map = entry && readMap(context, entry.value, "defaults", DEFAULTS_EXAMPLE);
  if (entry === undefined || map === undefined) {
    return { resourceDefaults: [], operationDefaults: [] };
  }
  const fields = new MapFields(context, map, "defaults", entry.keySpan);
  const span = entry.keySpan;
  const resourceDefaults = readAttributeSets(context, fields.value("resource"), {
    id: "resource-defaults",
    label: "the defaults of resources",
    example: "resource: { resource-stickiness: 100 }",
    span,
    table: RESOURCE_DEFAULTS,
  });
  const operationDefaults = readAttributeSets(context, fields.value("operation"), {
    id: "operation-defaults",
    label: "the defaults of operations",
    example: "operation: { timeout: 30s }",
    span,
    table: OPERATION_OPTIONS,
  });
  fields.finish();
  return { resourceDefaults, operationDefaults };
}

/** Writes the choices in force into the options, so that the policy engine has no defaults of its own. */
export function resolveProperties(
  written: readonly AttributeSet[],
  choices: SafetyChoices,
): AttributeSet[] {
  const sets = written.map((set) =>
    choices.isObserving && set.values.has("fencing-enabled")
      ? { ...set, values: new Map(set.values).set("fencing-enabled", "false") }
      : set,
  );
  const missing = new Map<string, string>();
  if (choices.noQuorumPolicyIsDefault) missing.set("no-quorum-policy", choices.noQuorumPolicy);
  if (choices.fencingEnabledIsDefault) {
    missing.set("fencing-enabled", String(choices.fencingEnabled));
  }
  if (missing.size === 0) return sets;
  const main = sets.findIndex((set) => set.rule === undefined);
  if (main < 0) return [{ id: MAIN_PROPERTIES, score: 0, values: missing }, ...sets];
  return sets.map((set, index) => {
    return index === main ? { ...set, values: new Map([...set.values, ...missing]) } : set;
  });
}
