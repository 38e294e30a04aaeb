import { EditError } from "../../../config/edit/edit-error.ts";
import { RESOURCE_META } from "../../../config/values/resource-options.ts";
import type { Plain, PlainMap } from "../../../config/write/flow-text.ts";
import { attribute, children, type XmlElement } from "../../../core/xml/xml-element.ts";
import { writeRule } from "../../../model/definition/rule-text.ts";
import { readRule } from "../../cib/cib-rules.ts";
import { CibSource } from "../../cib/cib-source.ts";
import { readColocation, readLocation, readOrder, readTicket } from "../../crm/crm-constraints.ts";
import { CrmCursor, CrmSyntaxError } from "../../crm/crm-cursor.ts";
import { type PcsArguments, pairsOf, refuse } from "./pcs-arguments.ts";
import {
  colocationCommand,
  locationCommand,
  orderCommand,
  setCommand,
  ticketCommand,
} from "./pcs-constraint-commands.ts";

const SYNTAX = {
  location: { crm: readLocation, pcs: locationCommand, example: "web prefers node1=100" },
  colocation: { crm: readColocation, pcs: colocationCommand, example: "web with db" },
  order: { crm: readOrder, pcs: orderCommand, example: "db then web" },
  ticket: { crm: readTicket, pcs: ticketCommand, example: "site-a web" },
};

export type ConstraintKind = keyof typeof SYNTAX;

export const KINDS = Object.keys(SYNTAX) as readonly ConstraintKind[];

export interface ReadConstraint {
  readonly entry: PlainMap;
  /** The same constraint as a CIB has it. */
  readonly element?: XmlElement;
}

/** Reads constraints in the syntax of pcs or crmsh, or as the keys of the definition: `first=db then=web`. */
export function readConstraintWords(
  kind: ConstraintKind,
  { words: given, offset }: PcsArguments,
): ReadConstraint[] {
  // `add` selects one of several forms only for a location.
  const args = given[0] === "add" && kind !== "location" ? given.slice(1) : given;
  if (args.every((arg) => arg.includes("="))) return [{ entry: pairsOf(args) }];
  try {
    return readElements(kind, args, offset).map((element) => ({
      entry: entryOf(element),
      element,
    }));
  } catch (error) {
    if (!(error instanceof CrmSyntaxError || error instanceof EditError)) throw error;
    refuse(error.message, `for example: paceline constraint add ${kind} ${SYNTAX[kind].example}`);
  }
}

function readElements(kind: ConstraintKind, args: readonly string[], offset: number): XmlElement[] {
  const pcs = { words: args, options: new Map(), offset };
  if (args[0] === "set") return setCommand({ ...pcs, words: args.slice(1) }, kind);
  if (!args.some((arg) => arg.endsWith(":")) && args[2] !== "rule") return SYNTAX[kind].pcs(pcs);
  const cursor = new CrmCursor(args.map((text) => ({ text, offset })));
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
  if (problem !== undefined) refuse(problem.message, problem.hint);
  return { rule, ...options };
}
