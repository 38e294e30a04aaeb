import { attribute, child, children, type XmlElement } from "../core/xml/xml-element.ts";
import { readXml } from "../core/xml/xml-reader.ts";
import type {
  AgentAction,
  AgentMetaData,
  AgentParameter,
} from "../model/agents/agent-meta-data.ts";

export type MetaDataResult =
  | { readonly ok: true; readonly metaData: AgentMetaData }
  | { readonly ok: false; readonly error: string };

/** Far above any agent's (the largest of resource-agents has 40 KB). */
const TEXT_MAX = 512 * 1024;
const ITEMS_MAX = 1000;
const DESCRIPTION_MAX = 16 * 1024;

/**
 * Parses an agent's meta-data, and never throws. Surrounding output is skipped, and malformed XML
 * yields an error. Only XML's predefined entities are expanded, so a small document cannot grow.
 */
export function parseMetaData(text: string): MetaDataResult {
  if (text.length > TEXT_MAX) return failure(`more than ${TEXT_MAX / 1024} KB of meta-data`);
  const start = text.indexOf("<resource-agent");
  const end = text.lastIndexOf("</resource-agent>");
  if (start < 0 || end < start) return failure("no <resource-agent> element in the output");
  const xml = text.slice(start, end + "</resource-agent>".length);
  const { root, error } = readXml(xml, { keepText: true, lenient: true });
  if (root?.name !== "resource-agent")
    return failure(error?.message ?? "no <resource-agent> element");
  return { ok: true, metaData: readAgent(root) };
}

function failure(error: string): MetaDataResult {
  return { ok: false, error };
}

function readAgent(root: XmlElement): AgentMetaData {
  return {
    name: attribute(root, "name") ?? "",
    version: attribute(root, "version") ?? descriptionOf(root, "version"),
    longdesc: descriptionOf(root, "longdesc"),
    shortdesc: descriptionOf(root, "shortdesc"),
    parameters: itemsOf(root, "parameters", "parameter").map(readParameter),
    actions: itemsOf(root, "actions", "action").map(readAction),
  };
}

function readParameter(element: XmlElement): AgentParameter {
  const content = child(element, "content");
  const replaces = attribute(element, "obsoletes");
  const options = children(content, "option");
  const choices = options.flatMap((each) => attribute(each, "value") ?? []);
  return {
    name: attribute(element, "name") ?? "",
    required: isTrue(element, "required"),
    unique: isTrue(element, "unique") || attribute(element, "unique-group") !== undefined,
    reloadable: isTrue(element, "reloadable"),
    ...(replaces === undefined ? {} : { replaces }),
    type: (content && attribute(content, "type")) ?? "string",
    ...(choices.length === 0 ? {} : { choices }),
    defaultValue: content && attribute(content, "default"),
    longdesc: descriptionOf(element, "longdesc"),
    shortdesc: descriptionOf(element, "shortdesc"),
  };
}

function readAction(element: XmlElement): AgentAction {
  const value = (name: string) => attribute(element, name);
  return {
    name: value("name") ?? "",
    timeout: value("timeout"),
    interval: value("interval"),
    role: value("role"),
    depth: value("depth"),
  };
}

function isTrue(element: XmlElement, name: string): boolean {
  return ["1", "true", "yes"].includes(attribute(element, name) ?? "");
}

function itemsOf(root: XmlElement, list: string, item: string): XmlElement[] {
  const named = children(child(root, list), item).filter((each) => attribute(each, "name"));
  return named.slice(0, ITEMS_MAX);
}

/** Returns the trimmed text of a child element. */
function descriptionOf(element: XmlElement, name: string): string {
  const text = child(element, name)?.text ?? "";
  return text.trim().slice(0, DESCRIPTION_MAX);
}
