import type { OptionTable } from "../../config/values/option-table.ts";
import { CLONE_META, RESOURCE_META } from "../../config/values/resource-options.ts";
import { parseDuration } from "../../core/written-duration.ts";
import {
  type Constraint,
  type OperationDefinition,
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
  type ResourceDefinition,
  type ResourceSet,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet, Rule } from "../../model/definition/rule.ts";
import { type ImportedOptions, NOWHERE, type PlaceOf } from "./imported-options.ts";

/** Options that Pacemaker maintains itself, and `cluster-name`, which becomes `cluster:`. */
const BOOKKEEPING_OPTIONS = [
  "cluster-name",
  "cluster-infrastructure",
  "dc-version",
  "have-watchdog",
  "last-lrm-refresh",
];

/** The placeholder that crmsh prints for a password (`obscure_pattern` in its configuration). */
const HIDDEN = /^\*{4,}$/;

/**
 * Converts roles and meta attributes to their current names. Unknown attributes are omitted,
 * because a definition rejects them.
 */
export function importNames(policy: PolicyDefinition, placeOf: PlaceOf = NOWHERE): ImportedOptions {
  const unknown = new Set<string>();
  const metaOf = (sets: readonly AttributeSet[], table: OptionTable, owner: string) =>
    sets.map((set) =>
      currentMeta(set, table, (name) => unknown.add(`${name} of ${owner}${placeOf(owner)}`)),
    );
  const primitive = (each: PrimitiveDefinition): PrimitiveDefinition => {
    const operations = each.operations.map(currentOperation);
    return { ...each, meta: metaOf(each.meta, RESOURCE_META, each.id), operations };
  };
  const resource = (each: ResourceDefinition): ResourceDefinition => {
    if (each.kind === "primitive") return primitive(each);
    const table = each.kind === "group" ? RESOURCE_META : CLONE_META;
    const meta = metaOf(each.meta, table, each.id);
    if (each.kind === "group") return { ...each, meta, members: each.members.map(primitive) };
    if (each.kind === "bundle") {
      const { type, options } = each.container;
      const container = { type, options: renamed(options, BUNDLE_NAMES) };
      const child = each.child === undefined ? {} : { child: primitive(each.child) };
      return { ...each, meta, container, ...child };
    }
    const child = resource(each.child);
    return child.kind === "primitive" || child.kind === "group" ? { ...each, meta, child } : each;
  };
  const properties = policy.properties.flatMap((set) => {
    const values = new Map([...set.values].filter(([name]) => !BOOKKEEPING_OPTIONS.includes(name)));
    return values.size === 0 ? [] : [{ ...set, values }];
  });
  const current: PolicyDefinition = {
    ...policy,
    properties,
    resourceDefaults: metaOf(policy.resourceDefaults, CLONE_META, "the defaults"),
    resources: policy.resources.map(resource),
    templates: policy.templates.map(primitive),
    constraints: policy.constraints.map(currentConstraint),
  };
  const what = "- left out, because paceline has no such meta attribute: ";
  return { policy: current, remarks: listed(what, unknown) };
}

const BUNDLE_NAMES: Readonly<Record<string, string>> = { masters: "promoted-max" };

function renamed(
  values: ReadonlyMap<string, string>,
  names: Readonly<Record<string, string>>,
): ReadonlyMap<string, string> {
  return new Map([...values].map(([name, value]) => [names[name] ?? name, value]));
}

/** Returns a remark on the passwords that crmsh has masked. */
export function hiddenValues(policy: PolicyDefinition, placeOf: PlaceOf): readonly string[] {
  const hidden = policy.resources.flatMap(primitivesIn).flatMap(({ id, params }) => {
    const pairs = params.flatMap(({ values }) => [...values]);
    return pairs
      .filter(([, value]) => HIDDEN.test(value))
      .map(([name]) => `${name} of ${id}${placeOf(id)}`);
  });
  return listed(
    "- hidden in the old configuration, so write the value yourself: ",
    new Set(hidden),
  );
}

function listed(what: string, names: ReadonlySet<string>): readonly string[] {
  return names.size === 0 ? [] : [what + [...names].sort().join(", ")];
}

function currentMeta(
  set: AttributeSet,
  { kinds, formerNames = {}, formerValues = {} }: OptionTable,
  onUnknown: (name: string) => void,
): AttributeSet {
  const values = new Map<string, string>();
  for (const [given, value] of set.values) {
    const name = Object.hasOwn(formerNames, given) ? formerNames[given]! : given;
    const isFormer = name !== given && set.values.has(name);
    if (!Object.hasOwn(kinds, name)) onUnknown(given);
    else if (!isFormer)
      values.set(name, Object.hasOwn(formerValues, value) ? formerValues[value]! : value);
  }
  return { ...set, values };
}

function currentOperation(operation: OperationDefinition): OperationDefinition {
  const { interval, options } = operation;
  const role = currentRole(options.get("role"));
  return {
    ...operation,
    interval: parseDuration(interval) === 0 ? "0" : interval,
    options: role === undefined ? options : new Map([...options, ["role", role]]),
  };
}

/** Pacemaker 2.1 renamed two roles. Role names are case-insensitive. */
function currentRole(role: string | undefined): string | undefined {
  const former = role?.toLowerCase();
  if (former === "master") return "Promoted";
  return former === "slave" ? "Unpromoted" : role;
}

function withRole<Value extends { readonly role?: string }>(value: Value): Value {
  const role = currentRole(value.role);
  return role === undefined ? value : { ...value, role };
}

function currentConstraint(constraint: Constraint): Constraint {
  const sets = constraint.sets?.map((set: ResourceSet) => withRole(set));
  const whole = sets === undefined ? constraint : { ...constraint, sets };
  switch (whole.kind) {
    case "location":
      return { ...withRole(whole), rules: whole.rules.map((rule: Rule) => withRole(rule)) };
    case "colocation": {
      const other = currentRole(whole.withRole);
      return { ...withRole(whole), ...(other === undefined ? {} : { withRole: other }) };
    }
    case "ticket":
      return withRole(whole);
    case "order":
      return whole;
  }
}
