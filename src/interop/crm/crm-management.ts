/* The commands of `crm resource` and `crm node` that change the configuration. */
import { attribute } from "../../core/xml/xml-element.ts";
import type { CrmCursor } from "./crm-cursor.ts";
import type { CrmEdit } from "./crm-edits.ts";
import { type CrmObject, type CrmObjects, idOf } from "./crm-objects.ts";
import { type BlockKind, pairsNamed, withoutValue, withValue } from "./crm-values.ts";

const META = "meta_attributes";

export const RESOURCE_EDITS: Readonly<Record<string, CrmEdit>> = {
  param: editValue("instance_attributes", (objects, id) => [objects.resource(id)]),
  utilization: editValue("utilization", (objects, id) => [objects.resource(id)]),
  meta: editValue(META, holdersOfMeta),
  start: setState("target-role", "Started"),
  restart: setState("target-role", "Started"),
  stop: setState("target-role", "Stopped"),
  manage: setState("is-managed", "true"),
  unmanage: setState("is-managed", "false"),
  maintenance: setMaintenance,
  clear: clearMoves,
  unmove: clearMoves,
  unmigrate: clearMoves,
  unban: clearMoves,
};

export const NODE_EDITS: Readonly<Record<string, CrmEdit>> = {
  attribute: editValue("instance_attributes", (objects, name) => [objects.node(name)]),
  utilization: editValue("utilization", (objects, name) => [objects.node(name)]),
  online: endState("standby"),
  ready: endState("maintenance"),
};

type Holders = (objects: CrmObjects, id: string, name: string) => CrmObject[];

/** `ID set NAME VALUE` or `ID delete NAME`. */
function editValue(kind: BlockKind, holdersOf: Holders): CrmEdit {
  return (objects, words) => {
    const id = words.take("a name");
    const [verb] = words.match(/^(set|delete)$/) ?? words.fail("expected set or delete");
    const name = words.take("the name of an attribute");
    const value = verb === "set" ? words.take("a value") : undefined;
    words.end();
    const holders = holdersOf(objects, id, name);
    if (holders.some((each) => pairsNamed(each.element, kind, name).length > 1))
      words.fail(`${id} has more than one ${name}`);
    for (const each of holders) {
      const own = each.element;
      objects.update(
        each,
        value === undefined ? withoutValue(own, kind, name) : withValue(own, kind, name, value),
      );
    }
  };
}

function hasMeta({ element }: CrmObject, name: string): boolean {
  return pairsNamed(element, META, name).length > 0;
}

function isClone(object: CrmObject | undefined): object is CrmObject {
  return /^(clone|master)$/.test(object?.element.name ?? "");
}

/** crm_resource prefers the clone, or the resources inside that have the attribute already. */
function holdersOfMeta(objects: CrmObjects, id: string, name: string): CrmObject[] {
  const resource = objects.resource(id);
  const parent = objects.parentOf(resource);
  if (isClone(parent)) return [hasMeta(resource, name) ? resource : parent];
  const inner = objects.membersOf(resource).filter((each) => hasMeta(each, name));
  if (!isClone(resource)) return [resource, ...inner];
  return [inner.find(({ element }) => element.name === "primitive") ?? resource];
}

/** Applies to each named resource, and to the members of each named tag. */
function setState(name: string, value: string): CrmEdit {
  return (objects, words) => {
    const named = [words.take("a resource"), ...words.rest().map(({ text }) => text)];
    const ids = named.flatMap((id) => {
      const tag = objects.find(id)?.element;
      return tag?.name === "tag" ? tag.children.map((each) => attribute(each, "id") ?? "") : id;
    });
    const resources = ids.map((id) => objects.resource(id));
    for (const each of resources) setOnTop(objects, each, name, value);
  };
}

/** `maintenance RESOURCE [on|off]`. */
function setMaintenance(objects: CrmObjects, words: CrmCursor): void {
  const resource = objects.resource(words.take("a resource"));
  const [, off] = words.match(/^(?:on|true|(off|false))$/i) ?? [];
  words.end();
  setOnTop(objects, resource, "maintenance", String(off === undefined));
}

const CONFLICTS: Readonly<Record<string, string>> = {
  maintenance: "is-managed",
  "is-managed": "maintenance",
};

/** crmsh sets a state on the clone of a resource, but not on its group. */
function setOnTop(objects: CrmObjects, resource: CrmObject, name: string, value: string): void {
  // Scripts often have a branch that stops what the other branches start.
  if (/^(Stopped|false)$/.test(value) !== (name === "maintenance")) objects.refuseIfConditional();
  const parent = objects.parentOf(resource);
  const top = parent === undefined || parent.element.name === "group" ? resource : parent;
  const cloned = isClone(top) ? objects.membersOf(top) : [];
  const members = (isClone(top) ? cloned : [top]).flatMap((each) => objects.membersOf(each));
  const other = CONFLICTS[name] ?? "";
  const doubtful =
    members.find((each) => hasMeta(each, name)) ??
    [top, ...members].find((each) => hasMeta(each, other));
  if (doubtful !== undefined)
    objects.refuse(`crmsh asks whether to keep the setting of ${idOf(doubtful)}`);
  for (const each of cloned) objects.update(each, withoutValue(each.element, META, name));
  objects.update(top, withValue(top.element, META, name, value));
}

/** `clear RESOURCE` removes the constraints of `move` and `ban`. */
function clearMoves(objects: CrmObjects, words: CrmCursor): void {
  const id = idOf(objects.resource(words.take("a resource")));
  for (const each of objects.of("constraints")) {
    const isMove = /^cli-(ban|prefer)-/.test(idOf(each)) && attribute(each.element, "rsc") === id;
    if (isMove) objects.remove(each);
  }
}

/** Without a name, the command means the node on which it runs. */
function endState(name: string): CrmEdit {
  return (objects, words) => {
    for (const node of words.rest().flatMap(({ text }) => objects.findNode(text) ?? []))
      objects.update(node, withoutValue(node.element, "instance_attributes", name));
  };
}
