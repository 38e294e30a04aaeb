import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields } from "../cib/cib-builder.ts";
import { headingOf, type PcsLine, readPcsPairs, restBelow } from "./pcs-lines.ts";

const UNARY = /^(defined|not_defined) (\S+)$/;
const BINARY = /^(\S+) (lt|gt|lte|gte|eq|ne) (?:(string|integer|number|version) )?(.+)$/;
const EDGE = /^date (lt|gt) (\S+)$/;
const RANGE = /^date in_range (?:(\S+) )?to (\S+)(?: (.*))?$/;

/**
 * Reads `Rule: boolean-op=and score=50` and its expressions (pcs/cli/rule.py,
 * pcs/lib/cib/rule/cib_to_str.py). Returns undefined if any expression is not recognized, because a
 * partial rule would have another meaning.
 */
export function readPcsRule(line: PcsLine, ownId: string): XmlElement | undefined {
  const id = line.id ?? ownId;
  const rest = (headingOf(line)?.rest ?? "").trim();
  const conditions = line.below.map((each, index) => {
    const heading = headingOf(each);
    const innerId = `${id}-${index + 1}`;
    if (heading?.name.startsWith("Rule") === true) return readPcsRule(each, innerId);
    if (heading?.name !== "Expression") return undefined;
    return readPcsExpression(each, heading.rest, each.id ?? innerId);
  });
  const known = conditions.filter((each) => each !== undefined);
  if (known.length === 0 || known.length < conditions.length) return undefined;
  return element("rule", line.offset, { id, ...Object.fromEntries(readPcsPairs(rest)) }, known);
}

/** Reads one condition of a rule; undefined if it is not recognized. */
export function readPcsExpression(line: PcsLine, text: string, id: string): XmlElement | undefined {
  const { offset } = line;
  const unary = UNARY.exec(text);
  if (unary !== null) {
    return element("expression", offset, { id, operation: unary[1], attribute: unary[2] });
  }
  const edge = EDGE.exec(text);
  if (edge !== null) {
    const fields = { id, operation: edge[1], [edge[1] === "lt" ? "end" : "start"]: edge[2] };
    return element("date_expression", offset, fields);
  }
  const range = RANGE.exec(text);
  if (range !== null) return readRange(line, id, range);
  const spec = /^date-spec (.*)$/.exec(text)?.[1] ?? restBelow(line, "Date Spec");
  if (spec !== undefined) {
    const inner = element("date_spec", offset, { id: `${id}-spec`, ...fieldsOf(spec) });
    return element("date_expression", offset, { id, operation: "date_spec" }, [inner]);
  }
  const agent = /^resource ([^:]*):([^:]*):([^:]*)$/.exec(text)?.map((part) => part || undefined);
  if (agent !== undefined) {
    const [, ownClass, provider, type] = agent;
    return element("rsc_expression", offset, { id, class: ownClass, provider, type });
  }
  const [, name, interval] = /^op (\S+)(?: interval=(\S+))?$/.exec(text) ?? [];
  if (name !== undefined) return element("op_expression", offset, { id, name, interval });
  const binary = BINARY.exec(text);
  if (binary === null) return undefined;
  const [, attribute, operation, type, written = ""] = binary;
  const value = written.replace(/^(["'])(.*)\1$/, "$2");
  return element("expression", offset, { id, attribute, operation, type, value });
}

/** `date in_range START to END`, or `… to duration` with the duration behind or below it. */
function readRange(line: PcsLine, id: string, range: RegExpExecArray): XmlElement | undefined {
  const [, start, end, rest] = range;
  const fields = { id, operation: "in_range", start };
  if (end !== "duration") return element("date_expression", line.offset, { ...fields, end });
  const duration = rest ?? restBelow(line, "Duration");
  if (duration === undefined) return undefined;
  const inner = element("duration", line.offset, { id: `${id}-duration`, ...fieldsOf(duration) });
  return element("date_expression", line.offset, fields, [inner]);
}

function fieldsOf(text: string): Fields {
  return Object.fromEntries(readPcsPairs(text));
}
