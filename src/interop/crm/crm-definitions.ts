/* The commands of `crm configure` that create an object (see crmsh/parse.py and `crm configure help`). */
import { attribute, type XmlElement } from "../../core/xml/xml-element.ts";
import { readXml } from "../../core/xml/xml-reader.ts";
import { element, type SectionName } from "../cib/cib-builder.ts";
import { DEFINITIONS_MAX } from "../import-refusal.ts";
import { readAlert } from "./crm-alerts.ts";
import { readColocation, readLocation, readOrder, readTicket } from "./crm-constraints.ts";
import { type CrmCursor, CrmSyntaxError, readValues } from "./crm-cursor.ts";
import type { CrmWord } from "./crm-lines.ts";
import { type CrmObjects, idOf } from "./crm-objects.ts";
import { redirectConstraints } from "./crm-references.ts";
import {
  type CrmResource,
  readBundle,
  readContainer,
  readParts,
  readPrimitive,
} from "./crm-resources.ts";
import { isPlainBlock, merged, replaced } from "./crm-values.ts";

type Reader = (words: CrmCursor, objects: CrmObjects) => XmlElement;

const READERS: Readonly<Record<string, readonly [SectionName, Reader]>> = {
  node: ["nodes", readNode],
  location: ["constraints", readLocation],
  colocation: ["constraints", readColocation],
  collocation: ["constraints", readColocation],
  order: ["constraints", readOrder],
  rsc_ticket: ["constraints", readTicket],
  property: ["crm_config", optionsReader("cluster_property_set", "cib-bootstrap-options")],
  rsc_defaults: ["rsc_defaults", optionsReader("meta_attributes", "rsc-options")],
  op_defaults: ["op_defaults", optionsReader("meta_attributes", "op-options")],
  fencing_topology: ["fencing-topology", readTopology],
  "fencing-topology": ["fencing-topology", readTopology],
  tag: ["tags", readTag],
  alert: ["alerts", readAlert],
};

export const ACL_COMMANDS = /^(role|user|acl_target|acl_group)$/;

/**
 * Adds the object of a command. `isTyped`: crmsh runs the command by itself, so a new group or clone takes over the
 * constraints of its members. It sorts the commands of a file that it loads.
 */
export function define(
  objects: CrmObjects,
  command: string,
  words: CrmCursor,
  isTyped: boolean,
): void {
  const resource = readResource(words, command);
  if (resource !== undefined) {
    words.end();
    const added = objects.add("resources", resource.element, resource.members);
    if (isTyped && added.members.length > 0)
      redirectConstraints(objects, added.members, () => idOf(added));
  } else if (ACL_COMMANDS.test(command)) {
    words.rest();
    objects.add("acls", element("acl_role", objects.offset, {}));
  } else {
    const [section, read] = READERS[command]!;
    const own = read(words, objects);
    words.end();
    const empty = own.children.find(
      (each) => each.name === "nvpair" && attribute(each, "value") === "",
    );
    if (isTyped && empty !== undefined)
      words.fail(`the value of ${attribute(empty, "name")} is empty`);
    addOrMerge(objects, section, own);
  }
}

/** A node or a set of options may be given again. All other objects must be new. */
function addOrMerge(objects: CrmObjects, section: SectionName, own: XmlElement): void {
  const node = section === "nodes" ? objects.findNode(attribute(own, "uname") ?? "") : undefined;
  const known = objects.find(attribute(own, "id") ?? "");
  if (node !== undefined) objects.update(node, own.children.reduce(withBlock, node.element));
  else if (!/^(crm_config|(rsc|op)_defaults)$/.test(section)) objects.add(section, own);
  else if (known?.section === section) objects.update(known, merged(known.element, own.children));
  else objects.add(section, merged({ ...own, children: [] }, own.children));
}

function withBlock(node: XmlElement, block: XmlElement): XmlElement {
  const same = node.children.find((each) => each.name === block.name && isPlainBlock(each));
  return same === undefined || !isPlainBlock(block)
    ? { ...node, children: [...node.children, block] }
    : replaced(node, same, merged(same, block.children));
}

function readResource(words: CrmCursor, command: string): CrmResource | undefined {
  switch (command) {
    case "primitive":
      return readPrimitive(words, "primitive");
    case "rsc_template":
      return readPrimitive(words, "template");
    case "group":
    case "clone":
      return readContainer(words, command);
    case "ms":
    case "master":
      return readContainer(words, "master");
    case "bundle":
      return readBundle(words);
    default:
      return undefined;
  }
}

/** `node [ID:|$id=ID] NAME[:TYPE] [attributes …] [utilization …]`. */
function readNode(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.match(/^\$id=(.*)$/i)?.[1] ?? words.match(/^([\w.-]+):$/)?.[1];
  const [, name = "", type] =
    words.match(/^([^:]+)(?::(normal|member|ping|remote))?$/i) ?? words.fail("expected a node");
  const description = words.match(/^description=(.+)$/is)?.[1];
  const fields = { id: id ?? name, uname: name, type, description };
  return element("node", offset, fields, readParts(words, `nodes-${name}`, "attributes"));
}

/** `property [ID:] NAME=VALUE …`, and the defaults, which are written the same way. */
function optionsReader(kind: string, implied: string): Reader {
  return (words) => {
    const set = readValues(words, kind, words.match(/^([\w.-]+):$/)?.[1] ?? implied);
    const bare = set.children.find(
      (each) =>
        each.name === "nvpair" &&
        (attribute(each, "id-ref") ?? attribute(each, "value")) === undefined,
    );
    if (bare !== undefined)
      words.fail(`expected NAME=VALUE in place of ${attribute(bare, "name")}`);
    return set;
  };
}

/** `[NODE:|attr:NAME=VALUE|pattern:PATTERN] DEVICE[,DEVICE] …`; without a target: for every node. */
function readTopology(words: CrmCursor, objects: CrmObjects): XmlElement {
  const levels: XmlElement[] = [];
  const nodes = objects.of("nodes").map((node) => ({ target: idOf(node) }));
  const everybody = nodes.length > 0 ? nodes : [{ "target-pattern": ".*" }];
  let targets: readonly Readonly<Record<string, string | undefined>>[] = everybody;
  let index = 0;
  while (!words.isDone) {
    const offset = words.offset;
    const text = words.take("devices");
    const byAttribute = /^attr:([\w-]+)=([\w-]+)$/i.exec(text);
    const byPattern = /^pattern:(.+)$/i.exec(text);
    const byName = /^([^:]+):$/.exec(text);
    if (byAttribute !== null) {
      targets = [{ "target-attribute": byAttribute[1], "target-value": byAttribute[2] }];
    } else if (byPattern !== null) targets = [{ "target-pattern": byPattern[1] }];
    else if (byName !== null) targets = [{ target: byName[1] }];
    if (byAttribute !== null || byPattern !== null || byName !== null) {
      index = 0;
      continue;
    }
    index++;
    for (const target of targets) {
      const id = `fencing-${levels.length + 1}`;
      const fields = { id, index: String(index), devices: text, ...target };
      levels.push(element("fencing-level", offset, fields));
    }
    if (levels.length > DEFINITIONS_MAX) words.fail(`more than ${DEFINITIONS_MAX} levels`);
  }
  return element("fencing-topology", objects.offset, { id: "fencing_topology" }, levels);
}

function readTag(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name").replace(/:$/, "");
  const members = words.rest().map((word) => element("obj_ref", word.offset, { id: word.text }));
  return element("tag", offset, { id }, members);
}

/** The CIB section of each element that crmsh may print as raw XML. */
const XML_SECTIONS: Readonly<Record<string, SectionName>> = {
  node: "nodes",
  rsc_location: "constraints",
  rsc_colocation: "constraints",
  rsc_order: "constraints",
  rsc_ticket: "constraints",
  cluster_property_set: "crm_config",
  rsc_defaults: "rsc_defaults",
  op_defaults: "op_defaults",
  "fencing-level": "fencing-topology",
  "fencing-topology": "fencing-topology",
  tag: "tags",
  alert: "alerts",
};

/** Reads `xml <…>`, which crmsh prints for objects that its syntax cannot express. */
export function defineXml(
  objects: CrmObjects,
  { text, offset }: CrmWord,
  isInPlace: boolean,
): void {
  // Replace continuation backslashes with spaces, which preserves offsets.
  const { root, error } = readXml(text.replace(/\\(?=[ \t\r]*(\n|$))/g, " "));
  if (root === undefined) throw new CrmSyntaxError(error?.message ?? "no XML", offset);
  const moved = (each: XmlElement): XmlElement => {
    const own = offset + (isInPlace ? each.offset : 0);
    return { ...each, offset: own, children: each.children.map(moved) };
  };
  const whole = moved(root);
  const section = XML_SECTIONS[root.name] ?? "resources";
  for (const each of root.name.endsWith("_defaults") ? whole.children : [whole])
    addOrMerge(objects, section, each);
}
