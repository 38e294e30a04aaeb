import { RESOURCE_META } from "../../config/values/resource-options.ts";
import type { Plain, PlainMap } from "../../config/write/flow-text.ts";
import { attribute, children, type XmlElement } from "../../core/xml/xml-element.ts";
import { readRule } from "../../interop/cib/cib-rules.ts";
import { CibSource } from "../../interop/cib/cib-source.ts";
import {
  readColocation,
  readLocation,
  readOrder,
  readTicket,
} from "../../interop/crm/crm-constraints.ts";
import { CrmCursor, CrmSyntaxError } from "../../interop/crm/crm-cursor.ts";
import { PcsCommandError } from "../../interop/pcs/pcs-arguments.ts";
import {
  colocationCommand,
  locationCommand,
  orderCommand,
  setCommand,
  ticketCommand,
} from "../../interop/pcs/pcs-constraint-commands.ts";
import { writeRule } from "../../model/definition/rule-text.ts";
import { usageError } from "../common/cli-error.ts";
import { readPairs } from "./resource-words.ts";

const SYNTAX = {
  location: { crm: readLocation, pcs: locationCommand, example: "web prefers node1=100" },
  colocation: { crm: readColocation, pcs: colocationCommand, example: "web with db" },
  order: { crm: readOrder, pcs: orderCommand, example: "db then web" },
  ticket: { crm: readTicket, pcs: ticketCommand, example: "site-a web" },
};

type Kind = keyof typeof SYNTAX;

export const KINDS = Object.keys(SYNTAX) as readonly Kind[];

/** Reads constraints in the syntax of pcs or crmsh, or as the keys of the definition: `first=db then=web`. */
export function readConstraintWords(kind: Kind, given: readonly string[]): PlainMap[] {
  // `add` selects one of several forms only for a location.
  const args = given[0] === "add" && kind !== "location" ? given.slice(1) : given;
  if (args.every((arg) => arg.includes("="))) return [readPairs(args)];
  try {
    return readElements(kind, args).map(entryOf);
  } catch (error) {
    if (!(error instanceof CrmSyntaxError || error instanceof PcsCommandError)) throw error;
    throw usageError(
      error.message,
      `for example: paceline constraint add ${kind} ${SYNTAX[kind].example}`,
    );
  }
}

function readElements(kind: Kind, args: readonly string[]): XmlElement[] {
  const pcs = { words: args, options: new Map(), offset: 0 };
  if (args[0] === "set") return setCommand({ ...pcs, words: args.slice(1) }, kind);
  if (!args.some((arg) => arg.endsWith(":")) && args[2] !== "rule") return SYNTAX[kind].pcs(pcs);
  const cursor = new CrmCursor(args.map((text) => ({ text, offset: 0 })));
  const element = SYNTAX[kind].crm(cursor);
  return cursor.isDone ? [element] : cursor.fail(`unexpected "${cursor.next}"`);
}

/** The attributes that the CIB and the definition name differently. */
const KEYS = new Map([
  ["rsc", "resource"],
  ["rsc-role", "role"],
  ["rsc-instance", "instance"],
  ["rsc-pattern", "pattern"],
  ["with-rsc", "with"],
  ["with-rsc-role", "with-role"],
  ["with-rsc-instance", "with-instance"],
  ["resource-discovery", "discovery"],
]);

/** Keeps unknown attributes, so that the loader reports a misspelled option. */
function fieldsOf({ attributes }: XmlElement): PlainMap {
  const pairs = attributes.flatMap((name, i) =>
    i % 2 === 0 ? [[KEYS.get(name) ?? name, attributes[i + 1]]] : [],
  );
  const roles = new Map(Object.entries(RESOURCE_META.formerValues ?? {}));
  return Object.fromEntries(
    pairs.map(([key = "", value = ""]) => [
      key,
      (key.endsWith("role") && roles.get(value)) || value,
    ]),
  );
}

function entryOf(element: XmlElement): PlainMap {
  const entry = fieldsOf(element);
  if (entry["first-action"] === "start" && entry["then-action"] === "start") {
    delete entry["first-action"];
    delete entry["then-action"];
  }
  const sets = children(element, "resource_set").map(setOf);
  if (sets.length > 0) entry["sets"] = sets;
  const rules = children(element, "rule").map(ruleOf);
  if (rules.length > 1 || rules[0]?.["score-attribute"] !== undefined) return { ...entry, rules };
  return { ...entry, ...rules[0] };
}

function setOf(element: XmlElement): Plain {
  const { id: _, ...options } = fieldsOf(element);
  const members = element.children.map((each) => attribute(each, "id") ?? "");
  return Object.keys(options).length === 0 ? members : { members, ...options };
}

function ruleOf(element: XmlElement): PlainMap {
  const { id: _, "boolean-op": _operator, ...options } = fieldsOf(element);
  const source = new CibSource("");
  const rule = writeRule(readRule(source, element));
  const [problem] = source.diagnostics;
  if (problem !== undefined) throw usageError(problem.message, problem.hint);
  return { rule, ...options };
}
