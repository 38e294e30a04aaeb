/* The commands of `crm configure` that change an object which exists. */
import {
  attribute,
  child,
  descendants,
  withAttribute,
  type XmlElement,
} from "../../core/xml/xml-element.ts";
import { element } from "../cib/cib-builder.ts";
import type { CrmCursor } from "./crm-cursor.ts";
import { type CrmObject, type CrmObjects, idOf } from "./crm-objects.ts";
import { redirectConstraints, redirectTags, usersOfTemplate } from "./crm-references.ts";
import { replaced, withField } from "./crm-values.ts";

export type CrmEdit = (objects: CrmObjects, words: CrmCursor) => void;

export const CONFIGURE_EDITS: Readonly<Record<string, CrmEdit>> = {
  delete: deleteObjects,
  rm: deleteObjects,
  erase,
  rename,
  modgroup: modifyGroup,
  monitor: addMonitor,
  set: setByPath,
};

function known(objects: CrmObjects, id: string): CrmObject {
  return objects.find(id) ?? objects.refuse(`no earlier line defines ${id}`);
}

/** `delete [--force] ID …`. As in crmsh, an unknown id does not save the others. */
function deleteObjects(objects: CrmObjects, words: CrmCursor): void {
  objects.refuseIfConditional();
  const ids = words.rest().flatMap(({ text }) => (/^(-f|--force)$/.test(text) ? [] : text));
  const find = (id: string) => objects.find(id) ?? objects.findNode(id);
  const missing = ids.filter((id) => find(id) === undefined);
  for (const object of ids.flatMap((id) => find(id) ?? [])) {
    for (const each of [...usersOfTemplate(objects, object), object]) remove(objects, each);
  }
  if (missing.length > 0) objects.refuse(`no earlier line defines ${missing.join(", ")}`);
}

/** The members of a group or clone remain, and the first one inherits its simple constraints. */
function remove(objects: CrmObjects, object: CrmObject): void {
  const id = idOf(object);
  const [first] = object.members;
  const parent = objects.parentOf(object);
  objects.remove(object);
  if (object.section === "nodes") return;
  redirectTags(objects, id, undefined);
  if (object.section === "resources")
    redirectConstraints(objects, [id], (hasSets) => (hasSets ? undefined : first));
  if (parent?.members.length === 0) {
    // The parent is deleted first in crmsh, so the members inherit from it too.
    objects.setMembers(parent, first === undefined ? [] : [first]);
    remove(objects, parent);
  }
}

/** `erase [nodes]`. */
export function erase(objects: CrmObjects, words?: CrmCursor): void {
  objects.refuseIfConditional();
  const isNodes = words?.match(/^nodes$/) !== undefined;
  words?.end();
  for (const each of objects.of()) if ((each.section === "nodes") === isNodes) objects.remove(each);
}

/** `rename OLD NEW`. */
function rename(objects: CrmObjects, words: CrmCursor): void {
  objects.refuseIfConditional();
  const old = words.take("a name");
  const id = words.take("the new name");
  words.end();
  const object = known(objects, old);
  const users = usersOfTemplate(objects, object);
  objects.rename(object, id);
  for (const each of users) each.element = withAttribute(each.element, "template", id);
  redirectTags(objects, old, id);
  redirectConstraints(objects, [old], () => id);
}

/** `modgroup GROUP add ID [after|before ID]` or `modgroup GROUP remove ID`. */
function modifyGroup(objects: CrmObjects, words: CrmCursor): void {
  const id = words.take("a group");
  const group = objects.find(id);
  if (group?.element.name !== "group") objects.refuse(`no earlier line defines the group ${id}`);
  const { members } = group;
  const [verb] = words.match(/^(add|remove)$/) ?? words.fail("expected add or remove");
  const member = words.take("a resource");
  const [side] = (verb === "add" && words.match(/^(after|before)$/)) || [];
  const named = verb === "remove" ? member : side && words.take("a member");
  words.end();
  const place = named === undefined ? members.length : members.indexOf(named);
  if (place < 0) words.fail(`${named} is not a member of ${id}`);
  if (verb === "add") {
    objects.setMembers(group, members.toSpliced(place + Number(side === "after"), 0, member));
    return;
  }
  objects.refuseIfConditional();
  if (members.length === 1) words.fail(`${id} would become empty`);
  objects.setMembers(group, members.toSpliced(place, 1));
}

/** `monitor RESOURCE[:ROLE] INTERVAL[:TIMEOUT]`. */
function addMonitor(objects: CrmObjects, words: CrmCursor): void {
  const [id = "", role] = words.take("a resource").split(":");
  const [interval, timeout] = words.take("an interval").split(":");
  words.end();
  const resource = objects.resource(id);
  const own = resource.element;
  if (own.name !== "primitive") words.fail(`${id} is not a primitive`);
  const list = child(own, "operations") ?? element("operations", objects.offset, {});
  const fields = { id: `${id}-monitor-${interval}`, name: "monitor", interval, timeout, role };
  const isSame = (each: XmlElement) =>
    attribute(each, "name") === "monitor" && attribute(each, "interval") === interval;
  if (list.children.some(isSame)) words.fail(`${id} already has a monitor with that interval`);
  const longer = { ...list, children: [...list.children, element("op", objects.offset, fields)] };
  const others = own.children.filter((each) => each !== list);
  objects.update(resource, { ...own, children: [...others, longer] });
}

/** `set ID.NAME VALUE` changes a value that exists, and `set ID.OPERATION[.INTERVAL].NAME VALUE` an operation. */
function setByPath(objects: CrmObjects, words: CrmCursor): void {
  const [id = "", ...path] = words.take("ID.NAME").split(".");
  const value = words.take("a value");
  words.end();
  const name = path.pop() ?? words.fail("expected ID.NAME");
  const [operation, interval] = path;
  const isMeant = (each: XmlElement): boolean =>
    each.name === (operation === undefined ? "nvpair" : "op") &&
    attribute(each, "name") === (operation ?? name) &&
    (interval === undefined || attribute(each, "interval") === interval);
  // The path of a group or clone also reaches its members.
  const top = objects.findNode(id) ?? known(objects, id);
  const inner = objects.membersOf(top).flatMap((each) => [each, ...objects.membersOf(each)]);
  const found = [top, ...inner].flatMap((object) =>
    [...descendants(object.element)].filter(isMeant).map((part) => ({ object, part })),
  );
  if (found.length !== 1)
    words.fail(`${id} has ${found.length === 0 ? "no" : "more than one"} ${operation ?? name}`);
  const { object, part } = found[0]!;
  const changed = withField(part, operation === undefined ? "value" : name, value);
  objects.update(object, replaced(object.element, part, changed));
}
