import { listOf, mapOf, removeItems, setPairs } from "../../../config/edit/plain-edits.ts";
import { CLONE_META } from "../../../config/values/resource-options.ts";
import type { PlainMap } from "../../../config/write/flow-text.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { givenOptions } from "./given-options.ts";
import { monitorBothRoles } from "./operation-edits.ts";
import { namesAndPairs, refuse, type Values } from "./pcs-arguments.ts";
import { deleteResources } from "./resource-removal.ts";
import {
  addResource,
  isPrimitive,
  membersOf,
  parentOf,
  recordParent,
  requireFreeIds,
  withMembers,
  writtenResource,
} from "./written-resources.ts";

export interface GroupPlace {
  readonly group?: string;
  readonly before?: string;
  readonly after?: string;
}

export function checkPlace(
  { values }: EditTarget,
  ids: readonly string[],
  { group, before, after }: GroupPlace,
): void {
  const neighbour = before ?? after;
  if (neighbour !== undefined && (group === undefined || (before && after)))
    refuse("give either --before or --after, together with a group");
  if (group === undefined) return;
  const entry = mapOf(mapOf(values["resources"])[group] ?? { group: [] });
  if (entry["group"] === undefined || ids.includes(group)) refuse(`${group} is not a group`);
  if (neighbour === undefined) return;
  if (!membersOf(entry).includes(neighbour)) refuse(`${neighbour} is not a member of ${group}`);
  if (ids.includes(neighbour)) refuse(`${neighbour} cannot be placed next to itself`);
}

/** Requires `checkPlace`. Creates the group if it is missing. */
export function joinGroup(
  target: EditTarget,
  ids: readonly string[],
  { group, before, after }: GroupPlace,
): void {
  if (group === undefined) return;
  const entry = mapOf(
    mapOf(target.values["resources"])[group] ?? addResource(target, group, { group: [] }),
  );
  const others = membersOf(entry).filter((each) => !ids.includes(each));
  if (others.length > 0 && others.length < membersOf(entry).length) {
    entry["group"] = others;
    target.save();
  }
  const neighbour = before ?? after;
  const at = neighbour === undefined ? others.length : others.indexOf(neighbour);
  entry["group"] = others.toSpliced(after === undefined ? at : at + 1, 0, ...ids);
  recordParent(target.values, group, ids);
}

/** `resource group add GROUP MEMBER … [--before|--after MEMBER]`. */
export const addToGroup: EditCommand = (target, { words: [group = "", ...names], options }) => {
  const ids = [...new Set(names)];
  if (ids.length === 0) refuse("expected a group and its members");
  for (const id of ids) {
    if (!isPrimitive(writtenResource(target, id)))
      refuse(`${id} cannot be in a group, which consists of primitives`);
    if (parentOf(target.values, id, "clone") !== undefined)
      refuse(`${id} is cloned, and cannot be in a group`, `first: paceline resource unclone ${id}`);
    const former = parentOf(target.values, id, "group") ?? group;
    const isEmptied =
      former !== group &&
      membersOf(writtenResource(target, former)).every((each) => ids.includes(each));
    // Its constraints would be lost. Only some releases of pcs refuse that, so an import accepts it.
    if (isEmptied && target.original !== undefined)
      refuse(
        `the group ${former} would become empty`,
        `first: paceline resource ungroup ${former}`,
      );
  }
  const place = { ...Object.fromEntries(options), group };
  checkPlace(target, ids, place);
  for (const id of ids) {
    const former = parentOf(target.values, id, "group");
    if (former !== undefined && former !== group) release(target, former, [id]);
  }
  joinGroup(target, ids, place);
};

/** `resource ungroup GROUP [MEMBER …]`. */
export const ungroup: EditCommand = (target, { words: [id = "", ...names] }) => {
  const entry = writtenResource(target, id);
  if (entry["group"] === undefined) refuse(`${id} is not a group`);
  const members = membersOf(entry);
  const stranger = names.find((name) => !members.includes(name));
  if (stranger !== undefined) refuse(`${stranger} is not a member of ${id}`);
  const leaving = names.length === 0 ? members : [...new Set(names)];
  const clone = parentOf(target.values, id, "clone");
  if (clone !== undefined && leaving.length === members.length) {
    if (members.length > 1)
      refuse(
        `the cloned group ${id} cannot lose all its members`,
        `first: paceline resource unclone ${id}`,
      );
    writtenResource(target, clone)["clone"] = members[0]!;
    recordParent(target.values, clone, members);
  }
  release(target, id, leaving);
};

/** `resource clone|promotable RESOURCE [ID] [META]`, or `master [ID] RESOURCE [META]` of pcs 0.9. */
export function cloneAs(keyword: "clone" | "promotable" | "master"): EditCommand {
  return (target, { words }) => {
    const [names, given] = namesAndPairs(words.filter((word, i) => i === 0 || word !== "meta"));
    if (names.length > 2) refuse(`expected NAME=VALUE in place of "${names[2]}"`);
    const isMaster = keyword === "master";
    const [child = "", id = `${child}-${isMaster ? "master" : "clone"}`] = isMaster
      ? names.toReversed()
      : names;
    const entry = writtenResource(target, child);
    const group = parentOf(target.values, child, "group");
    const isClone = !isPrimitive(entry) && entry["group"] === undefined;
    if (isClone || parentOf(target.values, group ?? child, "clone") !== undefined)
      refuse(
        `${child} is already a clone`,
        "paceline resource meta changes the options of a clone",
      );
    requireFreeIds(target, id);
    if (group !== undefined) release(target, group, [child]);
    const meta: Values = { ...(keyword !== "clone" && { promotable: "true" }), ...given };
    const clone = addResource(target, id, { clone: child });
    setPairs(clone, "meta", meta, CLONE_META);
    movePlacement(entry, clone);
    const inner = withMembers(target.values, child);
    if (givenOptions(meta, target.original).value("promotable"))
      for (const each of inner) monitorBothRoles(writtenResource(target, each));
    redirectConstraints(target.values, child, id);
  };
}

/** These settings belong to the outermost resource. */
function movePlacement(from: PlainMap, to: PlainMap): void {
  for (const key of ["prefer", "failback", "requires"]) {
    if (from[key] === undefined || to[key] !== undefined) continue;
    to[key] = from[key];
    delete from[key];
  }
}

/** As in pcs, the constraints of a resource pass to its new clone, except for sets and tickets. */
function redirectConstraints(values: PlainMap, from: string, to: string): void {
  const { location, colocation, order } = mapOf(values["constraints"]);
  for (const entry of [location, colocation, order].flatMap(listOf).map(mapOf)) {
    for (const key of ["resource", "with", "first", "then"]) {
      const name = entry[key];
      if (typeof name === "string" && name.split(":")[0] === from)
        entry[key] = to + name.slice(from.length);
    }
  }
}

/** `resource unclone CLONE|RESOURCE`. A member of a cloned group leaves that group. */
export const unclone: EditCommand = (target, { words: [id = ""] }) => {
  const group = parentOf(target.values, id, "group");
  const isClone = writtenResource(target, id)["clone"] !== undefined;
  const clone = isClone ? id : parentOf(target.values, group ?? id, "clone");
  if (clone === undefined) refuse(`${id} is not in a \`clone\` entry`);
  if (group !== undefined) release(target, group, [id]);
  else {
    const entry = writtenResource(target, clone);
    movePlacement(entry, writtenResource(target, membersOf(entry)[0]!));
    release(target, clone, membersOf(entry));
  }
};

/** Moves resources out of a group or clone, which is deleted if it becomes empty. */
function release(target: EditTarget, parent: string, ids: readonly string[]): void {
  const entry = writtenResource(target, parent);
  const resources = mapOf(target.values["resources"]);
  // pcs puts them last in the CIB, whose order breaks ties in placement.
  for (const id of ids) {
    const member = writtenResource(target, id);
    delete resources[id];
    resources[id] = member;
  }
  const key = entry["group"] === undefined ? "clone" : "group";
  if (removeItems(entry, key, (each) => ids.includes(String(each))))
    deleteResources(target, [parent]);
}
