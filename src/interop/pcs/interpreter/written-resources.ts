import { EditError, notEditable } from "../../../config/edit/edit-error.ts";
import { ensureMap, listOf, mapOf } from "../../../config/edit/plain-edits.ts";
import type { PlainMap } from "../../../config/write/flow-text.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import { primitivesIn } from "../../../model/definition/policy-definition.ts";
import type { EditTarget } from "./edit-target.ts";

/** The entry of a resource under `resources`. */
export function writtenResource(
  { values, original }: Pick<EditTarget, "values" | "original">,
  id: string,
): PlainMap {
  const resources = mapOf(values["resources"]);
  if (resources[id] !== undefined) return mapOf(resources[id]);
  if (
    original?.policy.resources
      .flatMap((each) => [each, ...primitivesIn(each)])
      .some((each) => each.id === id)
  ) {
    throw notEditable(`${id} is generated from another entry of the definition`);
  }
  if (isDevice(values, id))
    throw new EditError(
      "UNKNOWN_RESOURCE",
      `${id} is a fence device`,
      "see: paceline help stonith",
    );
  throw new EditError(
    "UNKNOWN_RESOURCE",
    `there is no resource ${id}`,
    original && didYouMean(id, Object.keys(resources)),
  );
}

export function requireFreeIds({ values }: EditTarget, ...ids: readonly string[]): void {
  const id = ids.find(
    (each, i) => mapOf(values["resources"])[each] !== undefined || ids.indexOf(each) < i,
  );
  if (id === undefined) return;
  const hint = `to change it: paceline resource update ${id} …`;
  throw new EditError("ALREADY_EXISTS", `resource ${id} already exists`, hint);
}

export function addResource(target: EditTarget, id: string, entry: PlainMap): PlainMap {
  ensureMap(target.values, "resources")[id] = entry;
  recordParent(target.values, id, membersOf(entry));
  target.onEntry?.(entry);
  return entry;
}

export function isPrimitive({ agent, template }: PlainMap): boolean {
  return (agent ?? template) !== undefined;
}

export function membersOf({ group, clone }: PlainMap): string[] {
  return listOf(group ?? clone).map(String);
}

/** The resource and everything in it. */
export function withMembers(values: PlainMap, id: string): string[] {
  const entry = mapOf(values["resources"])[id];
  if (entry === undefined) return [];
  return [id, ...membersOf(mapOf(entry)).flatMap((each) => withMembers(values, each))];
}

/** The group or clone that directly contains a resource. */
export function parentOf(
  values: PlainMap,
  id: string,
  kind: "group" | "clone",
): string | undefined {
  const parent = lastParents(values).get(id);
  const entry = mapOf(mapOf(values["resources"])[parent ?? ""]);
  return listOf(entry[kind]).includes(id) ? parent : undefined;
}

/** Must follow every addition of members to a group or clone. */
export function recordParent(values: PlainMap, parent: string, members: readonly string[]): void {
  for (const member of members) lastParents(values).set(member, parent);
}

const PARENTS = new WeakMap<PlainMap, Map<string, string>>();

/** An index, because an import runs thousands of commands. A resource may have left its last parent. */
function lastParents(values: PlainMap): Map<string, string> {
  if (!PARENTS.has(values)) {
    PARENTS.set(values, new Map());
    for (const [id, entry] of Object.entries(mapOf(values["resources"])))
      recordParent(values, id, membersOf(mapOf(entry)));
  }
  return PARENTS.get(values)!;
}

export function devicesOf(values: PlainMap): PlainMap {
  return mapOf(mapOf(values["fencing"])["devices"]);
}

/** A resource of the same name takes precedence. */
export function isDevice(values: PlainMap, id: string): boolean {
  return devicesOf(values)[id] !== undefined && mapOf(values["resources"])[id] === undefined;
}
