import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields } from "../cib/cib-builder.ts";
import { type CrmCursor, readRules, scoreFields } from "./crm-cursor.ts";
import type { CrmWord } from "./crm-lines.ts";

/** `location ID RESOURCE|/PATTERN/|{ SETS } [NAME=VALUE …] SCORE: NODE | rule …`. */
export function readLocation(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name");
  const fields: Record<string, string | undefined> = { id };
  const sets: XmlElement[] = [];
  const pattern = words.match(/^\/(.+)\/$/)?.[1];
  if (pattern !== undefined) fields["rsc-pattern"] = pattern;
  else if (words.match(/^\{$/)) {
    const members: CrmWord[] = [];
    while (words.next !== undefined && words.next !== "}") {
      members.push({ offset: words.offset, text: words.take("a resource") });
    }
    words.take("}");
    sets.push(...readSets(members, "role", id));
  } else fields["rsc"] = words.take("a resource");
  const addFields = () => {
    for (let pair = words.match(/^\$?([^=]+)=(.*)$/); pair; pair = words.match(/^\$?([^=]+)=(.*)$/))
      fields[pair[1]!] = pair[2];
  };
  addFields();
  const score = words.match(/^([^:]+):$/)?.[1];
  if (score !== undefined) {
    Object.assign(fields, scoreFields(score), { node: words.take("a node") });
    addFields();
    return element("rsc_location", offset, fields, sets);
  }
  const rules = readRules(words, id);
  if (rules.length === 0) words.fail("expected SCORE: NODE, or a rule");
  return element("rsc_location", offset, fields, [...sets, ...rules]);
}

/** `colocation ID SCORE: RESOURCE[:ROLE] WITH[:ROLE]`, or with sets. */
export function readColocation(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name");
  const score = words.match(/^([^:]+):$/)?.[1] ?? words.fail("expected SCORE:");
  const { members, options } = withoutOptions(words.rest(), ["node-attribute"]);
  const fields = { id, ...scoreFields(score), ...options };
  if (!isSimple(members, 2)) {
    return element("rsc_colocation", offset, fields, readSets(members, "role", id));
  }
  const own = reference(members[0]!, "rsc", "role");
  return element("rsc_colocation", offset, {
    ...fields,
    ...own,
    ...reference(members[1]!, "with-rsc", "role"),
  });
}

/** `order ID [KIND|SCORE:] FIRST[:ACTION] THEN[:ACTION] [symmetrical=…]`, or with sets. */
export function readOrder(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name");
  const kind = words.match(/^([^:]+):$/)?.[1];
  const { members, options } = withoutOptions(words.rest(), ["symmetrical"]);
  const fields = { id, kind: kind === undefined ? undefined : kindOf(kind), ...options };
  if (!isSimple(members, 2)) {
    return element("rsc_order", offset, fields, readSets(members, "action", id));
  }
  return element("rsc_order", offset, {
    ...fields,
    ...reference(members[0]!, "first", "action"),
    ...reference(members[1]!, "then", "action"),
  });
}

/** score_to_kind in crmsh/parse.py. */
function kindOf(text: string): string {
  const kind = ["Mandatory", "Optional", "Serialize"].find(
    (each) => each.toLowerCase() === text.toLowerCase(),
  );
  return kind ?? (scoreFields(text)["score"] === "0" ? "Optional" : "Mandatory");
}

/** `rsc_ticket ID TICKET: RESOURCE[:ROLE] … [loss-policy=…]`. */
export function readTicket(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name");
  const ticket = words.match(/^([^:]+):$/)?.[1] ?? words.fail("expected TICKET:");
  const { members, options } = withoutOptions(words.rest(), ["loss-policy"]);
  const fields = { id, ticket, ...options };
  if (!isSimple(members, 1)) {
    return element("rsc_ticket", offset, fields, readSets(members, "role", id));
  }
  return element("rsc_ticket", offset, { ...fields, ...reference(members[0]!, "rsc", "role") });
}

function isSimple(members: readonly CrmWord[], count: number): boolean {
  return members.length === count && !members.some(({ text }) => /^[[(]|[\])]$/.test(text));
}

function withoutOptions(
  words: readonly CrmWord[],
  names: readonly string[],
): { readonly members: readonly CrmWord[]; readonly options: Fields } {
  const last = words.at(-1);
  const [, name = "", value] = /^([\w-]+)=(.*)$/.exec(last?.text ?? "") ?? [];
  if (!names.includes(name)) return { members: words, options: {} };
  return { members: words.slice(0, -1), options: { [name]: value } };
}

/** `web`, `db:Master` or `web:2`, where a number is an instance. */
function reference({ text }: CrmWord, field: string, suffix: "role" | "action"): Fields {
  const [id, more] = text.split(":");
  if (more === undefined) return { [field]: id };
  return { [field]: id, [`${field}-${/^\d+$/.test(more) ? "instance" : suffix}`]: more };
}

/**
 * Reads resource sets (class ResourceSet in crmsh/parse.py): `a b` is sequential, `( a b )` is
 * unordered, and `[ a b ]` requires only one member. A change of role or action starts a new set.
 */
function readSets(words: readonly CrmWord[], suffix: string, owner: string): XmlElement[] {
  const sets: XmlElement[] = [];
  let members: XmlElement[] = [];
  let current: string | undefined;
  let options: Record<string, string> = {};
  const finish = () => {
    const [first] = members;
    if (first === undefined) return;
    const id = `${owner}-set-${sets.length}`;
    const fields = { id, ...options, [suffix]: current };
    sets.push(element("resource_set", first.offset, fields, members));
    members = [];
  };
  for (const { text, offset } of words.flatMap(withoutBrackets)) {
    if (text === "_rsc_set_") continue;
    const option = /^(sequential|require-all)=(.*)$/.exec(text);
    if (option !== null) options[option[1]!] = option[2]!;
    else if (/^[[\]()]$/.test(text)) {
      finish();
      options = {};
      if (text === "(" || text === "[") options["sequential"] = "false";
      if (text === "[") options["require-all"] = "false";
    } else {
      const [id, more] = text.split(":");
      if (more !== current) finish();
      current = more;
      members.push(element("resource_ref", offset, { id }));
    }
  }
  finish();
  return sets;
}

/** Splits off brackets that are attached to a word. */
function withoutBrackets({ text, offset }: CrmWord): CrmWord[] {
  const parts = /^([[(]?)(.*?)([\])]?)$/s.exec(text)!.slice(1);
  return parts.filter((part) => part !== "").map((part) => ({ text: part, offset }));
}
