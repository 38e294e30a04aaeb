/* Keeps constraints and tags in step with the resources that they name, as crmsh does. */

import {
  attribute,
  attributeMap,
  children,
  withAttribute,
  type XmlElement,
} from "../../core/xml/xml-element.ts";
import { element } from "../cib/cib-builder.ts";
import { type CrmObject, type CrmObjects, idOf } from "./crm-objects.ts";

const REFERENCES = ["rsc", "with-rsc", "first", "then"];

function setMembersOf(constraint: XmlElement): XmlElement[] {
  return children(constraint, "resource_set").flatMap((set) => set.children);
}

function resourcesOf(constraint: XmlElement): string[] {
  return [
    ...REFERENCES.flatMap((name) => attribute(constraint, name) ?? []),
    ...setMembersOf(constraint).flatMap((each) => attribute(each, "id") ?? []),
  ];
}

/** A member that would occur twice in the sets keeps its last place. */
function redirected(constraint: XmlElement, from: string, to: string | undefined): XmlElement {
  const isMeant = (each: XmlElement) => [from, to].includes(attribute(each, "id"));
  const kept = to === undefined ? undefined : setMembersOf(constraint).findLast(isMeant);
  const parts = constraint.children.flatMap((set) => {
    if (set.name !== "resource_set") return set;
    const members = set.children
      .filter((each) => each === kept || !isMeant(each))
      .map((each) => (each === kept ? withAttribute(each, "id", to) : each));
    return members.length === 0 ? [] : { ...set, children: members };
  });
  return REFERENCES.filter((name) => attribute(constraint, name) === from).reduce<XmlElement>(
    (own, name) => withAttribute(own, name, to),
    { ...constraint, children: parts },
  );
}

/** Rewrites an order or colocation whose sets have shrunk to two resources, one after the other. */
function simplified(constraint: XmlElement): XmlElement {
  const sets = children(constraint, "resource_set");
  const isOrder = constraint.name === "rsc_order";
  const isUnordered = sets.length === 1 && attribute(sets[0]!, "sequential") === "false";
  const parts = sets.flatMap((set) => set.children.map((member) => ({ set, member })));
  if (parts.length !== 2 || isUnordered || !(isOrder || constraint.name === "rsc_colocation"))
    return constraint;
  // Within one set of a colocation, the later member depends on the earlier one.
  const names = isOrder
    ? ["first", "then"]
    : sets.length === 1
      ? ["with-rsc", "rsc"]
      : ["rsc", "with-rsc"];
  const suffix = isOrder ? "action" : "role";
  const fields = parts.flatMap(({ set, member }, at) => [
    [names[at], attribute(member, "id")],
    [`${names[at]}-${suffix}`, attribute(set, suffix)],
  ]);
  const all = Object.fromEntries([...attributeMap(constraint), ...fields]);
  return element(constraint.name, constraint.offset, all);
}

/**
 * Gives the constraints of some resources to another one, and deletes those that lose their meaning.
 * `heirOf` returns undefined to remove the reference.
 */
export function redirectConstraints(
  objects: CrmObjects,
  ids: readonly string[],
  heirOf: (hasSets: boolean) => string | undefined,
): void {
  const meant = new Set(ids);
  for (const constraint of objects.of("constraints")) {
    const named = resourcesOf(constraint.element).filter((id) => meant.has(id));
    if (named.length === 0) continue;
    const heir = heirOf(setMembersOf(constraint.element).length > 0);
    for (const id of named) constraint.element = redirected(constraint.element, id, heir);
    const needed = /^rsc_(location|ticket)$/.test(constraint.element.name) ? 1 : 2;
    if (new Set(resourcesOf(constraint.element)).size < needed) objects.remove(constraint);
    else constraint.element = simplified(constraint.element);
  }
}

/** Removes the reference if `to` is undefined. */
export function redirectTags(objects: CrmObjects, from: string, to: string | undefined): void {
  for (const tag of objects.of("tags")) {
    const members = tag.element.children.flatMap((each) => {
      if (attribute(each, "id") !== from) return each;
      return to === undefined ? [] : withAttribute(each, "id", to);
    });
    tag.element = { ...tag.element, children: members };
    if (members.length === 0) objects.remove(tag);
  }
}

export function usersOfTemplate(objects: CrmObjects, template: CrmObject): CrmObject[] {
  if (template.element.name !== "template") return [];
  return objects
    .of("resources")
    .filter((each) => attribute(each.element, "template") === idOf(template));
}
