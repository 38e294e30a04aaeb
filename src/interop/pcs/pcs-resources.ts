import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields, valueSet } from "../cib/cib-builder.ts";
import { headingOf, type PcsHeading, type PcsLine, pairsBelow, readPcsPairs } from "./pcs-lines.ts";

const KINDS: Readonly<Record<string, string>> = {
  Resource: "primitive",
  Group: "group",
  Clone: "clone",
  Master: "master",
  Bundle: "bundle",
};

/** Maps the attribute headings of all pcs releases to CIB elements. */
const VALUES: Readonly<Record<string, string>> = {
  Attributes: "instance_attributes",
  "Meta Attrs": "meta_attributes",
  "Meta Attributes": "meta_attributes",
  Utilization: "utilization",
};

/**
 * Reads `Resource: ID (class=… provider=… type=…)`, `Group: ID` and similar entries
 * (pcs/cli/resource/output.py). Calls `unknown` for each unrecognized line.
 */
export function readPcsResource(
  line: PcsLine,
  unknown: (line: PcsLine) => void,
): XmlElement | undefined {
  const heading = headingOf(line);
  const kind = heading && KINDS[heading.name];
  if (heading === undefined || kind === undefined) {
    unknown(line);
    return undefined;
  }
  const [, id = heading.rest, agent = ""] = /^(\S+)\s+\(([^)]*)\)$/.exec(heading.rest) ?? [];
  // If the heading has no id, use the one in trailing parentheses.
  const name = id === "" ? (line.id ?? "") : id;
  const fields: Record<string, string> = { id: name, ...Object.fromEntries(readPcsPairs(agent)) };
  const children: XmlElement[] = [];
  for (const each of line.below) {
    const part = headingOf(each);
    if (part === undefined) unknown(each);
    else if (part.name === "Description") fields["description"] = part.rest;
    else {
      const inner = readPart(each, part, name, unknown);
      if (inner !== undefined) children.push(inner);
    }
  }
  return element(kind, line.offset, fields, joinedNetwork(children));
}

function readPart(
  line: PcsLine,
  heading: PcsHeading,
  owner: string,
  unknown: (line: PcsLine) => void,
): XmlElement | undefined {
  const { name, rest } = heading;
  const values = VALUES[name];
  if (values !== undefined) return readPcsValues(line, rest, values, `${owner}-${values}`);
  if (KINDS[name] !== undefined) return readPcsResource(line, unknown);
  switch (name) {
    case "Operations":
      return readOperations(line, rest, owner);
    case "Docker":
    case "Podman":
    case "Rkt":
    case "Network":
      return element(name.toLowerCase(), line.offset, Object.fromEntries(pairsBelow(line, rest)));
    case "Port Mapping":
      return element("network", line.offset, {}, line.below.map(mapping("port-mapping")));
    case "Storage Mapping":
      return element("storage", line.offset, {}, line.below.map(mapping("storage-mapping")));
    default:
      unknown(line);
      return undefined;
  }
}

/**
 * Reads an attribute block. The heading is followed by its id, or in older releases by its values.
 */
export function readPcsValues(
  line: PcsLine,
  rest: string,
  kind: string,
  ownId: string,
): XmlElement {
  const isId = rest !== "" && !rest.includes("=");
  return valueSet(kind, isId ? rest : ownId, line.offset, pairsBelow(line, isId ? "" : rest));
}

function mapping(kind: string) {
  return ({ text, id, offset }: PcsLine): XmlElement =>
    element(kind, offset, { id, ...Object.fromEntries(readPcsPairs(text)) });
}

/** Merges a bundle's network and port mappings, which pcs prints separately. */
function joinedNetwork(children: readonly XmlElement[]): readonly XmlElement[] {
  const [first, ...others] = children.filter(({ name }) => name === "network");
  if (first === undefined || others.length === 0) return children;
  const whole = {
    ...first,
    attributes: [first, ...others].flatMap(({ attributes }) => attributes),
    children: [first, ...others].flatMap((each) => each.children),
  };
  return [...children.filter(({ name }) => name !== "network"), whole];
}

/**
 * Reads `monitor: ID` with its options below. Older releases print `monitor interval=10s (ID)`,
 * with the first operation on the heading's line.
 */
function readOperations(line: PcsLine, rest: string, owner: string): XmlElement {
  const first = rest === "" ? [] : [{ ...line, text: rest, below: [] }];
  const operations = [...first, ...line.below].map((each) => {
    const heading = headingOf(each);
    const [, name = "", options = ""] = /^(\S+)\s*(.*)$/.exec(each.text) ?? [];
    return heading === undefined
      ? readOperation(each, name, each.id, readPcsPairs(options))
      : readOperation(each, heading.name, heading.rest, pairsBelow(each, ""));
  });
  return element("operations", line.offset, { id: `${owner}-operations` }, operations);
}

function readOperation(
  { offset }: PcsLine,
  name: string,
  id: string | undefined,
  pairs: Iterable<readonly [string, string]>,
): XmlElement {
  const { OCF_CHECK_LEVEL: level, ...options } = Object.fromEntries(pairs);
  const fields: Fields = { id, name, interval: "0", ...options };
  const params = valueSet("instance_attributes", `${id}-params`, offset, [
    ["OCF_CHECK_LEVEL", level],
  ]);
  return element("op", offset, fields, level === undefined ? [] : [params]);
}
