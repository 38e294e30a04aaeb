import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields } from "../cib/cib-builder.ts";
import { headingOf, type PcsLine, pairsBelow, readPcsPairs } from "./pcs-lines.ts";
import { readPcsRule } from "./pcs-rules.ts";

/** Reads one entry of a constraint section. Returns an empty list if it is not recognized. */
export type ConstraintReader = (
  line: PcsLine,
  ownId: string,
  note: (line: PcsLine, text: string) => void,
) => readonly XmlElement[];

const ROLE = "(?:(\\w+) )?";

/**
 * `resource 'web' prefers node 'node1' with score 50` (pcs/cli/constraint/output/location.py), or, up to pcs
 * 0.11, `Resource: web` with `Enabled on:`, `Disabled on:` and `Constraint:` below.
 */
export const readPcsLocation: ConstraintReader = (line, ownId, note) => {
  const heading = headingOf(line);
  if (heading?.name === "Set Constraint") return readSets("rsc_location", line, ownId, note);
  if (heading?.name === "Resource" || heading?.name === "Resource pattern") {
    // pcs 0.11 has no name for the resource sets of a location constraint.
    if (heading.rest === "") return [];
    const target = { [heading.name === "Resource" ? "rsc" : "rsc-pattern"]: heading.rest };
    return line.below.flatMap((each, index) => readFormer(each, `${ownId}-${index + 1}`, target));
  }
  const [, role, pattern, resource, verb, node, score] =
    new RegExp(
      `^${ROLE}resource( pattern)? '(.+?)'(?: (prefers|avoids) node '(.+)' with score (\\S+))?$`,
    ).exec(line.text) ?? [];
  if (resource === undefined) return [];
  const id = line.id ?? ownId;
  const target = { [pattern === undefined ? "rsc" : "rsc-pattern"]: resource, role };
  const fields = { id, ...target, node, ...Object.fromEntries(pairsBelow(line, "")) };
  if (score !== undefined) {
    // pcs prints the score without its sign.
    const signed = verb === "avoids" ? `-${score}` : score;
    return [element("rsc_location", line.offset, { ...fields, score: signed })];
  }
  return withRules(line, id, fields);
};

function withRules(line: PcsLine, id: string, fields: Fields): readonly XmlElement[] {
  const lists = line.below.filter((each) => headingOf(each)?.name === "Rules");
  const written = [...line.below, ...lists.flatMap(({ below }) => below)].filter(isRule);
  const rules = written.map((each, index) => readPcsRule(each, `${id}-rule-${index + 1}`));
  const known = rules.filter((rule) => rule !== undefined);
  if (known.length === 0 || known.length < rules.length) return [];
  return [element("rsc_location", line.offset, fields, known)];
}

function isRule(line: PcsLine): boolean {
  return /^Rule( \(.*\))?$/.test(headingOf(line)?.name ?? "");
}

function readFormer(line: PcsLine, ownId: string, target: Fields): readonly XmlElement[] {
  const heading = headingOf(line);
  if (heading === undefined) return [];
  if (/^(Enabled|Disabled) on$/.test(heading.name)) {
    const nodes = heading.rest === "" ? line.below : [{ ...line, text: `Node: ${heading.rest}` }];
    return nodes.flatMap((each, index) => {
      const [, node, marks = ""] = /^Node: (\S+)(.*)$/.exec(each.text) ?? [];
      if (node === undefined) return [];
      const { score = "INFINITY", ...more } = marksOf(marks);
      const id = each.id ?? `${ownId}-${index + 1}`;
      return [element("rsc_location", each.offset, { id, ...target, node, score, ...more })];
    });
  }
  // The oldest releases print a rule without an enclosing constraint.
  if (isRule(line)) return withRules({ ...line, below: [line] }, ownId, { id: ownId, ...target });
  const [, id = ownId, options = ""] = /^(\S+)(?:\s+\(?(.*?)\)?)?$/.exec(heading.rest) ?? [];
  return withRules(line, id, { id, ...target, ...Object.fromEntries(readPcsPairs(options)) });
}

/** `(score:50) (role: Started)` … */
function marksOf(text: string): Record<string, string> {
  return Object.fromEntries(
    [...text.matchAll(/\(([\w-]+):\s*([^)]*)\)/g)].map(([, name, value]) => [name!, value!]),
  );
}

/** `Promoted resource 'a' with resource 'b'`, `score=…` below; or `a with b (score:…)`. */
export const readPcsColocation: ConstraintReader = (line, ownId, note) => {
  const sets = readSets("rsc_colocation", line, ownId, note);
  if (sets.length > 0) return sets;
  const current = new RegExp(`^${ROLE}resource '(.+?)' with ${ROLE}resource '(.+?)'$`);
  const [, role, resource, withRole, withResource] = current.exec(line.text) ?? [];
  const id = line.id ?? ownId;
  if (resource !== undefined) {
    const roles = { "rsc-role": role, "with-rsc-role": withRole };
    const more = Object.fromEntries(pairsBelow(line, ""));
    const fields = { id, rsc: resource, "with-rsc": withResource, ...roles, ...more };
    return [element("rsc_colocation", line.offset, fields)];
  }
  const [, former, other, marks = ""] = /^(\S+) with (\S+)(.*)$/.exec(line.text) ?? [];
  if (former === undefined) return [];
  const fields = { id, rsc: former, "with-rsc": other, ...marksOf(marks) };
  return [element("rsc_colocation", line.offset, fields)];
};

/** `start resource 'a' then start resource 'b'`, `kind=…` below; or `start a then start b (kind:…)`. */
export const readPcsOrder: ConstraintReader = (line, ownId, note) => {
  const sets = readSets("rsc_order", line, ownId, note);
  if (sets.length > 0) return sets;
  const current = new RegExp(`^${ROLE}resource '(.+?)' then ${ROLE}resource '(.+?)'$`);
  const former = /^(?:(\w+) )?(\S+) then (?:(\w+) )?([^\s(]\S*?)((?: \(.*\))*)$/;
  const found = current.exec(line.text) ?? former.exec(line.text);
  if (found === null) return [];
  const [, firstAction, first, thenAction, then, marks = ""] = found;
  const options = /\(Options: ([^)]*)\)/.exec(marks)?.[1] ?? "";
  const { Options: _, ...known } = marksOf(marks);
  const fields = {
    id: line.id ?? ownId,
    first,
    "first-action": firstAction,
    then,
    "then-action": thenAction,
    symmetrical: marks.includes("(non-symmetrical)") ? "false" : undefined,
    ...known,
    ...Object.fromEntries([...readPcsPairs(options), ...pairsBelow(line, "")]),
  };
  return [element("rsc_order", line.offset, fields)];
};

/** `Promoted resource 'a' depends on ticket 'T'`; or `Master a ticket=T loss-policy=…`. */
export const readPcsTicket: ConstraintReader = (line, ownId, note) => {
  const sets = readSets("rsc_ticket", line, ownId, note);
  if (sets.length > 0) return sets;
  const current = new RegExp(`^${ROLE}resource '(.+?)' depends on ticket '(.+?)'$`);
  const id = line.id ?? ownId;
  const [, role, resource, ticket] = current.exec(line.text) ?? [];
  if (resource !== undefined) {
    const more = Object.fromEntries(pairsBelow(line, ""));
    const fields = { id, rsc: resource, "rsc-role": role, ticket, ...more };
    return [element("rsc_ticket", line.offset, fields)];
  }
  const [, formerRole, former, options = ""] =
    /^(?:([A-Z]\w+) )?([^\s=]+) ((?:\S+=\S* )*ticket=.*)$/.exec(line.text) ?? [];
  if (former === undefined) return [];
  const more = Object.fromEntries(readPcsPairs(options));
  const fields = { id, rsc: former, "rsc-role": formerRole, ...more };
  return [element("rsc_ticket", line.offset, fields)];
};

/** `Set Constraint: ID` with its sets below; up to pcs 0.11 `set a b role=… (id:…) set c setoptions score=…`. */
function readSets(
  kind: string,
  line: PcsLine,
  ownId: string,
  note: (line: PcsLine, text: string) => void,
): readonly XmlElement[] {
  const heading = headingOf(line);
  if (heading?.name === "Resource Sets") {
    return line.below.flatMap((each, index) => readSets(kind, each, `${ownId}-${index + 1}`, note));
  }
  if (heading?.name !== "Set Constraint") return readFormerSets(kind, line, ownId);
  const id = heading.rest === "" ? ownId : heading.rest;
  const sets = line.below.filter((each) => headingOf(each)?.name === "Resource Set");
  const isOrdered = kind === "rsc_order" || kind === "rsc_colocation";
  const inner = sets.map((set, index) =>
    readSet(set, `${id}-set-${index + 1}`, isOrdered ? note : () => {}),
  );
  const fields = { id, ...Object.fromEntries(pairsBelow(line, "")) };
  return [element(kind, line.offset, fields, inner)];
}

function readSet(
  line: PcsLine,
  id: string,
  note: (line: PcsLine, text: string) => void,
): XmlElement {
  const list = line.below.map(headingOf).find((heading) => heading?.name === "Resources");
  const names = [...(list?.rest ?? "").matchAll(/'([^']*)'/g)].map(([, name]) => name!);
  const fields = Object.fromEntries(pairsBelow(line, ""));
  // format_list in pcs/common/str_tools.py sorts them.
  if (names.length > 1 && !/^(0|false)$/.test(fields["sequential"] ?? "")) {
    const order = names.join(", ");
    note(
      line,
      `check the order of ${order}: pcs sorts a set by name, and only the CIB has the real order`,
    );
  }
  const members = names.map((name) => element("resource_ref", line.offset, { id: name }));
  return element("resource_set", line.offset, { id, ...fields }, members);
}

function readFormerSets(kind: string, line: PcsLine, ownId: string): readonly XmlElement[] {
  if (!line.text.startsWith("set ")) return [];
  const [sets = "", options = ""] = line.text.split(" setoptions ");
  const id = line.id ?? ownId;
  const inner = ` ${sets}`
    .split(" set ")
    .slice(1)
    .map((set, index) => {
      const words = set.split(" ").filter((word) => word !== "" && !word.startsWith("("));
      const members = words.filter((word) => !word.includes("="));
      const fields = Object.fromEntries(
        readPcsPairs(words.filter((word) => word.includes("=")).join(" ")),
      );
      const references = members.map((name) => element("resource_ref", line.offset, { id: name }));
      return element(
        "resource_set",
        line.offset,
        { id: `${id}-${index + 1}`, ...fields },
        references,
      );
    });
  const fields = { id, ...Object.fromEntries(readPcsPairs(options)) };
  return [element(kind, line.offset, fields, inner)];
}
