import { listOf, mapOf, removeConstraints, removeItems } from "../../../config/edit/plain-edits.ts";
import { engineOf, PART_SUFFIXES } from "../../../config/resources/database-engines.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../../config/write/flow-text.ts";
import type { EditTarget } from "./edit-target.ts";
import { removeFromLevels } from "./level-edits.ts";
import { parentOf, writtenResource } from "./written-resources.ts";

/** As in pcs, this also deletes members, groups and clones that become empty, and references to any of them. */
export function deleteResources(target: EditTarget, ids: readonly string[]): void {
  const { values } = target;
  const resources = mapOf(values["resources"]);
  const gone = new Set(ids);
  // The loop also visits the ids that it adds.
  for (const id of gone) {
    const { group, clone } = writtenResource(target, id);
    for (const member of listOf(group ?? clone)) {
      if (resources[String(member)] !== undefined) gone.add(String(member));
    }
  }
  for (const id of [...gone].filter((each) => engineOf(Object.keys(mapOf(resources[each]))))) {
    for (const part of PART_SUFFIXES.map((suffix) => id + suffix))
      if (resources[part] === undefined) gone.add(part);
  }
  const isGone = (name: Plain | undefined) =>
    typeof name === "string" && gone.has(name.split(":")[0]!);
  for (const id of gone) {
    for (const key of ["group", "clone"] as const) {
      const parent = parentOf(values, id, key);
      if (parent !== undefined && removeItems(mapOf(resources[parent]), key, isGone))
        gone.add(parent);
    }
  }
  for (const id of gone) delete resources[id];
  if (target.original === undefined) removeFromLevels(target, gone);
  const tags = mapOf(values["tags"]);
  for (const tag of Object.keys(tags)) if (removeItems(tags, tag, isGone)) gone.add(tag);
  const drills = mapOf(values["drills"]);
  for (const [name, drill] of Object.entries(drills))
    if (isGone(mapOf(drill)["target"])) delete drills[name];
  for (const kind of Object.keys(mapOf(values["constraints"])))
    removeFromConstraints(target, kind, isGone);
}

/** Removes the constraints that name a resource. A constraint with sets only loses that member. */
export function removeFromConstraints(
  target: EditTarget,
  kind: string,
  isGone: (name: Plain | undefined) => boolean,
): void {
  const isEmptied = (set: Plain) => listOf(isPlainMap(set) ? set["members"] : set).every(isGone);
  const isObsolete = (each: PlainMap) =>
    each["sets"] === undefined
      ? ["resource", "with", "first", "then"].some((key) => isGone(each[key]))
      : listOf(each["sets"]).every(isEmptied);
  removeConstraints(target.values, kind, isObsolete);
  const others = listOf(mapOf(target.values["constraints"])[kind]).map(mapOf);
  target.save();
  for (const each of others) removeItems(each, "sets", isEmptied);
  target.save();
  for (const set of others.flatMap((each) => listOf(each["sets"]))) {
    if (Array.isArray(set)) set.splice(0, set.length, ...set.filter((name) => !isGone(name)));
    else removeItems(mapOf(set), "members", isGone);
  }
}
