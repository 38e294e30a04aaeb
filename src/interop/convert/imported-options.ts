import { CLUSTER_OPTIONS } from "../../config/values/cluster-options.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";

export interface ImportedOptions {
  readonly policy: PolicyDefinition;
  /** Notes for the operator. */
  readonly remarks: readonly string[];
}

/** Returns ` (line 12)` for use in a remark, or "" if the position is unknown. */
export type PlaceOf = (id: string) => string;

export const NOWHERE: PlaceOf = () => "";

/**
 * Converts cluster options to their current names. Unknown options, often notes stored by agents or
 * administrators, are omitted because a definition rejects them. Values are kept, so `config check`
 * reports an invalid one with its line.
 */
export function currentOptions(policy: PolicyDefinition): ImportedOptions {
  const given = new Set(policy.properties.flatMap(({ values }) => [...values.keys()]));
  const unknown = new Set<string>();
  const properties = policy.properties.flatMap((set) => {
    const values = currentValues(set, given, unknown);
    return values.size === 0 ? [] : [{ ...set, values }];
  });
  const names = [...unknown].sort().join(", ");
  const remarks =
    unknown.size === 0 ? [] : [`- left out, because paceline has no such option: ${names}`];
  return { policy: { ...policy, properties }, remarks };
}

/**
 * Like `currentOptions`, and also keeps Pacemaker's handling of resources that failed on every
 * node.
 */
export function importOptions(policy: PolicyDefinition): ImportedOptions {
  const current = currentOptions(policy);
  // Pacemaker retries nothing before `failure-timeout`.
  const resourceDefaults = withPlainValue(
    policy.resourceDefaults,
    "retry-options",
    "retry-failed",
    "false",
  );
  return {
    policy: { ...current.policy, resourceDefaults },
    remarks: [...current.remarks, RETRIES],
  };
}

const RETRIES =
  "- as with Pacemaker, a resource that failed on every node waits for `paceline resource cleanup`; remove retry-failed: false to have it tried again automatically";

/** Adds a value to the first set without a rule, or as a new set `id`, unless it is set already. */
export function withPlainValue(
  sets: readonly AttributeSet[],
  id: string,
  name: string,
  value: string,
): readonly AttributeSet[] {
  if (plainValue(sets, name) !== undefined) return sets;
  const plain = sets.find((set) => set.rule === undefined);
  if (plain === undefined) return [{ id, score: 0, values: new Map([[name, value]]) }, ...sets];
  const values = new Map([...plain.values, [name, value]]);
  return sets.map((set) => (set === plain ? { ...set, values } : set));
}

/** As in the policy engine, a former name applies only if the current name is absent. */
function currentValues(
  set: AttributeSet,
  given: ReadonlySet<string>,
  unknown: Set<string>,
): Map<string, string> {
  const { kinds, formerNames = {} } = CLUSTER_OPTIONS;
  const values = new Map<string, string>();
  for (const [name, value] of set.values) {
    const current = Object.hasOwn(formerNames, name) ? formerNames[name]! : name;
    if (!Object.hasOwn(kinds, current)) unknown.add(name);
    else if (current === name || !given.has(current)) values.set(current, value);
  }
  return values;
}
