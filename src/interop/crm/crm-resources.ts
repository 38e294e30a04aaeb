import { attribute, type XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields } from "../cib/cib-builder.ts";
import { type CrmCursor, readPairs, readValues } from "./crm-cursor.ts";

/** A resource from a crm command. Its members are resolved after all commands are read. */
export interface CrmResource {
  readonly element: XmlElement;
  readonly members: readonly string[];
}

/** Maps crmsh block names to CIB elements. */
const BLOCKS: Readonly<Record<string, string>> = {
  params: "instance_attributes",
  attributes: "instance_attributes",
  meta: "meta_attributes",
  utilization: "utilization",
  op_params: "instance_attributes",
  op_meta: "meta_attributes",
};

/** Attributes of an operation; others are parameters of it (xml/resources-*.rng of Pacemaker). */
const OPERATION_FIELDS = new Set(
  "interval description timeout start-delay interval-origin enabled record-pending role requires on-fail".split(
    " ",
  ),
);

/** Agents shipped with Pacemaker but not with resource-agents (`agents/ocf` in its source). */
const PACEMAKER_AGENTS = new Set(
  "attribute ClusterMon controld HealthCPU HealthIOWait HealthSMART ifspeed ping remote Stateful SysInfo SystemHealth".split(
    " ",
  ),
);

/** `primitive ID AGENT|@TEMPLATE …` and `rsc_template ID AGENT …`. */
export function readPrimitive(words: CrmCursor, kind: string): CrmResource {
  const offset = words.offset;
  const id = words.take("a name");
  const template = kind === "primitive" ? words.match(/^@(.+)$/)?.[1] : undefined;
  const agent = template === undefined ? agentFields(words.take("an agent")) : { template };
  const fields = { id, ...agent, description: readDescription(words) };
  return { element: element(kind, offset, fields, readParts(words, id, "params")), members: [] };
}

/**
 * Parses `[CLASS:[PROVIDER:]]TYPE`. Without a provider, crmsh searches the installed agents and
 * prefers heartbeat (disambiguate_ra_type in crmsh/ra.py).
 */
export function agentFields(text: string): Fields {
  const parts = text.split(":");
  if (parts.length > 2) return { class: parts[0], provider: parts[1], type: parts[2] };
  const type = parts.at(-1)!;
  const known = parts.length === 2 ? parts[0] : type.startsWith("fence_") ? "stonith" : "ocf";
  if (known !== "ocf") return { class: known, type };
  const provider = PACEMAKER_AGENTS.has(type) ? "pacemaker" : "heartbeat";
  return { class: "ocf", provider, type };
}

/** `group ID MEMBER …`, `clone ID MEMBER`, `ms ID MEMBER`. */
export function readContainer(words: CrmCursor, kind: "group" | "clone" | "master"): CrmResource {
  const offset = words.offset;
  const id = words.take("a name");
  const members: string[] = [];
  const isMember = (word: string) => !word.includes("=") && !/^(params|meta)$/i.test(word);
  while (words.next !== undefined && isMember(words.next)) {
    if (kind !== "group" && members.length === 1) break;
    members.push(words.take("a resource"));
  }
  const fields = { id, description: readDescription(words) };
  return { element: element(kind, offset, fields, readParts(words, id, "params")), members };
}

function readDescription(words: CrmCursor): string | undefined {
  return words.match(/^description=(.+)$/is)?.[1];
}

/** Reads the remaining blocks of a command, in any order. The first may omit its keyword. */
export function readParts(words: CrmCursor, id: string, implied: string): XmlElement[] {
  const parts: XmlElement[] = [];
  const operations: XmlElement[] = [];
  let operationsFields: Fields = { id: `${id}-operations` };
  const addValues = (name: string) => {
    const kind = BLOCKS[name]!;
    parts.push(readValues(words, kind, `${id}-${kind}-${parts.length}`));
  };
  if (words.next !== undefined && !isPart(words.next)) addValues(implied);
  while (!words.isDone) {
    const name = words.take("params, meta or op").toLowerCase();
    if (name === "op") operations.push(readOperation(words, id));
    else if (name === "operations") {
      const [, reference, value] = words.match(/^\$id(-ref)?=(.*)$/i) ?? [];
      operationsFields = reference === undefined ? { id: value } : { "id-ref": value };
    } else if (BLOCKS[name] === undefined) words.fail(`${name} is not allowed here`);
    else addValues(name);
  }
  if (operations.length === 0 && operationsFields["id-ref"] === undefined) return parts;
  const offset = operations[0]?.offset ?? words.offset;
  return [...parts, element("operations", offset, operationsFields, operations)];
}

function isPart(word: string): boolean {
  return /^(op|operations)$/i.test(word) || BLOCKS[word.toLowerCase()] !== undefined;
}

/** `op NAME [NAME=VALUE …] [op_params …] [op_meta …]` (match_op in crmsh/parse.py). */
function readOperation(words: CrmCursor, owner: string): XmlElement {
  const offset = words.offset;
  const name = words.take("the name of an operation");
  const pairs = readPairs(words, `${owner}-${name}`);
  const fields: Record<string, string | undefined> = {};
  const params = pairs.filter((pair) => {
    const key = attribute(pair, "name") ?? "";
    if (OPERATION_FIELDS.has(key)) fields[key] = attribute(pair, "value");
    return !OPERATION_FIELDS.has(key);
  });
  const id = `${owner}-${name}-${fields["interval"] ?? "0"}`;
  const blocks = params.length === 0 ? [] : [block("instance_attributes", id, offset, params)];
  while (/^op_(params|meta)$/i.test(words.next ?? "")) {
    const kind = BLOCKS[words.take("op_params").toLowerCase()]!;
    blocks.push(readValues(words, kind, `${id}-${kind}-${blocks.length}`));
  }
  return element("op", offset, { id, name, interval: "0", ...fields }, blocks);
}

function block(kind: string, owner: string, offset: number, pairs: readonly XmlElement[]) {
  return element(kind, offset, { id: `${owner}-${kind}` }, pairs);
}

/** `bundle ID docker|podman|rkt … [network …] [storage …] [meta …] [primitive ID]`. */
export function readBundle(words: CrmCursor): CrmResource {
  const offset = words.offset;
  const id = words.take("a name");
  const description = readDescription(words);
  const parts: XmlElement[] = [];
  const members: string[] = [];
  while (!words.isDone) {
    const at = words.offset;
    const name = words.take("docker, network, storage, meta or primitive").toLowerCase();
    if (name === "primitive") members.push(words.take("a resource"));
    else if (name === "meta") parts.push(readValues(words, "meta_attributes", `${id}-meta`));
    else parts.push(readMappings(words, name, at));
  }
  return { element: element("bundle", offset, { id, description }, parts), members };
}

/** Options of a block, then those of each `port-mapping` or `storage-mapping` in it. */
function readMappings(words: CrmCursor, name: string, offset: number): XmlElement {
  const own: Record<string, string | undefined> = {};
  const mappings: { name: string; offset: number; fields: Record<string, string | undefined> }[] =
    [];
  for (const pair of readPairs(words, name)) {
    const key = attribute(pair, "name") ?? "";
    const value = attribute(pair, "value");
    if (value === undefined && /^(port|storage)-mapping$/.test(key)) {
      mappings.push({ name: key, offset: pair.offset, fields: {} });
    } else (mappings.at(-1)?.fields ?? own)[key] = value;
  }
  const inner = mappings.map((each) => element(each.name, each.offset, each.fields));
  return element(name, offset, own, inner);
}
