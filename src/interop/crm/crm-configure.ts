import { attribute, type XmlElement } from "../../core/xml/xml-element.ts";
import { readXml } from "../../core/xml/xml-reader.ts";
import { CibBuilder, element, type ForeignCib, type SectionName } from "../cib/cib-builder.ts";
import { DEFINITIONS_MAX, limitCount } from "../import-refusal.ts";
import { readAlert } from "./crm-alerts.ts";
import { readColocation, readLocation, readOrder, readTicket } from "./crm-constraints.ts";
import { CrmCursor, CrmSyntaxError, readValues } from "./crm-cursor.ts";
import { type CrmLine, readCrmLines } from "./crm-lines.ts";
import {
  type CrmResource,
  readBundle,
  readContainer,
  readParts,
  readPrimitive,
} from "./crm-resources.ts";
import { modifyGroup, reportUnknown, withoutShell } from "./crm-session.ts";

/**
 * Converts the output of `crm configure show` to a CIB (see crmsh/parse.py and `crm configure
 * help`).
 */
export function readCrmConfigure(text: string): ForeignCib {
  const builder = new CibBuilder(text);
  const resources: CrmResource[] = [];
  const lines = readCrmLines(text);
  limitCount(
    text,
    lines.map(({ start }) => start),
    DEFINITIONS_MAX,
    "commands",
  );
  for (const line of lines) {
    const typed = withoutShell(line.words);
    if (typed.length === 0) continue;
    const words = new CrmCursor(typed);
    const command = words.take("a command").toLowerCase();
    try {
      const resource = readResource(words, command);
      if (resource !== undefined) resources.push(resource);
      else if (command === "modgroup") modifyGroup(words, resources);
      else if (command === "xml") resources.push(...addXml(builder, text, line));
      else readOther(builder, words, command, line);
      if (!words.isDone && command !== "xml") words.fail(`${words.next} is not allowed here`);
    } catch (error) {
      if (!(error instanceof CrmSyntaxError)) throw error;
      const name = typed[1]?.text ?? "";
      builder.lose(error.offset, `${command} ${name} is left out: ${error.message}`);
    }
  }
  builder.add("resources", ...placed(resources, builder));
  return builder.build();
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

function readOther(builder: CibBuilder, words: CrmCursor, command: string, line: CrmLine): void {
  switch (command) {
    case "node":
      builder.add("nodes", readNode(words));
      return;
    case "location":
      builder.add("constraints", readLocation(words));
      return;
    case "colocation":
    case "collocation":
      builder.add("constraints", readColocation(words));
      return;
    case "order":
      builder.add("constraints", readOrder(words));
      return;
    case "rsc_ticket":
      builder.add("constraints", readTicket(words));
      return;
    case "property":
      builder.add(
        "crm_config",
        readOptions(words, "cluster_property_set", "cib-bootstrap-options"),
      );
      return;
    case "rsc_defaults":
    case "op_defaults":
      builder.add(command, readOptions(words, "meta_attributes", `${command}-options`));
      return;
    case "fencing_topology":
    case "fencing-topology":
      builder.add("fencing-topology", ...readTopology(words, builder));
      return;
    case "tag":
      builder.add("tags", readTag(words));
      return;
    case "alert":
      builder.add("alerts", readAlert(words));
      return;
    case "role":
    case "user":
    case "acl_target":
    case "acl_group":
      words.rest();
      builder.add("acls", element("acl_role", line.start, {}));
      return;
    default:
      reportUnknown(builder, command, words.rest(), line.start);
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
function readOptions(words: CrmCursor, kind: string, implied: string): XmlElement {
  const id = words.match(/^([\w-]+):$/)?.[1] ?? implied;
  return readValues(words, kind, id);
}

/** `[NODE:|attr:NAME=VALUE|pattern:PATTERN] DEVICE[,DEVICE] …`; without a target: for every node. */
function readTopology(words: CrmCursor, builder: CibBuilder): XmlElement[] {
  const levels: XmlElement[] = [];
  const everybody = builder.of("nodes").map((node) => ({ target: attribute(node, "uname") }));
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
  }
  return levels;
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
  "fencing-level": "fencing-topology",
  tag: "tags",
  alert: "alerts",
};

/**
 * Reads `xml <…>`, which crmsh prints for objects that its syntax cannot express. Resources are
 * returned instead of added, because they may be members of others.
 */
function addXml(builder: CibBuilder, text: string, line: CrmLine): CrmResource[] {
  const offset = line.words[1]?.offset ?? line.end;
  // Replace continuation backslashes with spaces, which preserves offsets.
  const xml = text.slice(offset, line.end).replace(/\\(?=[ \t\r]*(\n|$))/g, " ");
  const { root, error } = readXml(xml);
  if (root === undefined) throw new CrmSyntaxError(error?.message ?? "no XML", offset);
  const moved = (each: XmlElement): XmlElement => {
    return { ...each, offset: each.offset + offset, children: each.children.map(moved) };
  };
  const whole = moved(root);
  const section = XML_SECTIONS[root.name];
  if (root.name === "rsc_defaults" || root.name === "op_defaults") {
    builder.add(root.name, ...whole.children);
  } else if (root.name === "fencing-topology") {
    builder.add("fencing-topology", ...whole.children);
  } else if (section !== undefined) builder.add(section, whole);
  else return [{ element: whole, members: [] }];
  return [];
}

const CONTAINERS: Readonly<Record<string, readonly string[]>> = {
  group: ["primitive"],
  clone: ["primitive", "group"],
  master: ["primitive", "group"],
  bundle: ["primitive"],
};

/** Nests each resource in its group, clone or bundle. */
function placed(resources: readonly CrmResource[], builder: CibBuilder): XmlElement[] {
  const byId = new Map(resources.map((each) => [attribute(each.element, "id") ?? "", each]));
  const memberOf = (owner: XmlElement, id: string): CrmResource | undefined => {
    const member = byId.get(id);
    return member && CONTAINERS[owner.name]?.includes(member.element.name) ? member : undefined;
  };
  const taken = new Set(
    resources.flatMap(({ element: own, members }) => members.map((id) => memberOf(own, id))),
  );
  const whole = ({ element: own, members }: CrmResource): XmlElement => {
    const inner = members.flatMap((id) => {
      const member = memberOf(own, id);
      if (member !== undefined) return whole(member);
      const why = byId.has(id) ? `a ${own.name} can't hold it` : "there is no such resource";
      builder.lose(own.offset, `${id} of ${attribute(own, "id")} is left out: ${why}`);
      return [];
    });
    return { ...own, children: [...own.children, ...inner] };
  };
  return resources.filter((each) => !taken.has(each)).map(whole);
}
