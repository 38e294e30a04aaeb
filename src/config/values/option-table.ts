import { closest, didYouMean } from "../../core/suggestion.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import { DURATION_HINT, parseDuration, plainDuration } from "../../core/written-duration.ts";
import { failbackDelay } from "../../model/definition/failback.ts";
import { parseScore } from "../../model/definition/score.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import type { LoadContext } from "./load-context.ts";
import type { OptionKind, OptionTable } from "./option-kinds.ts";
import { booleanHint, choiceHint } from "./value-hints.ts";
import { quote, readScalar } from "./value-readers.ts";

export type { OptionKind, OptionTable };

/** Returns an option's name and value in their current spelling, or undefined after an error. */
export function readOption(
  context: LoadContext,
  table: OptionTable,
  entry: YamlEntry,
): { name: string; value: string } | undefined {
  context.observer?.option(entry.keySpan, table);
  const name = optionName(context, table, entry);
  const scalar = readScalar(context, entry.value, `${table.noun} ${entry.key}`);
  if (name === undefined || scalar === undefined) return undefined;
  const written = scalar.text.trim();
  const kind = lookUp(table.kinds, name) ?? "text";
  // A former value of one option may be a current value of another.
  const isChoice = typeof kind === "object" && kind.includes(written);
  const former = isChoice ? undefined : lookUp(table.formerValues, written);
  const value = normalize(kind, former ?? written);
  if (kind === "percent") checkPercent(context, `${table.noun} ${name}`, written, entry);
  if (value !== undefined) {
    warnIfIgnored(context, table, name, entry);
    return { name, value };
  }
  const message = `${table.noun} ${name} must be ${wordsFor(kind)}, not ${quote(written)}`;
  const hint = kindHint(kind, written);
  if (context.simulation) {
    // The policy engine handles invalid values as Pacemaker does.
    context.report.warning("BAD_OPTION_VALUE", entry.value.span, message, hint);
    return { name, value: written };
  }
  context.report.error("BAD_OPTION_VALUE", entry.value.span, message, hint);
  return undefined;
}

function warnIfIgnored(
  context: LoadContext,
  table: OptionTable,
  name: string,
  { keySpan }: YamlEntry,
): void {
  const hint = lookUp(table.ignored, name);
  if (hint === undefined || context.simulation) return;
  context.report.warning("IGNORED_OPTION", keySpan, `${table.noun} ${name} has no effect`, hint);
}

/** Reports a fraction such as 0.8 where a percentage is expected. */
function checkPercent(
  context: LoadContext,
  what: string,
  text: string,
  { value }: YamlEntry,
): void {
  if (!/^(0?\.\d+|1(\.0+)?)$/.test(text)) return;
  const message = `${what} is ${text} percent`;
  const hint = `did you mean ${Math.round(Number(text) * 1000) / 10}%?`;
  context.report.mistake("BAD_OPTION_VALUE", value.span, message, hint);
}

/**
 * Returns an imported option in its current spelling, or undefined if its name or value is invalid.
 */
export function currentOption(
  table: OptionTable,
  given: string,
  text: string,
): { readonly name: string; readonly value: string } | undefined {
  const name = lookUp(table.formerNames, given) ?? given;
  const kind = lookUp(table.kinds, name);
  const value = kind === undefined ? undefined : normalize(kind, text.trim());
  return value === undefined ? undefined : { name, value };
}

/** Ignores inherited properties, because a key from the file may be `constructor`. */
function lookUp<Value>(
  record: Readonly<Record<string, Value>> | undefined,
  key: string,
): Value | undefined {
  return record !== undefined && Object.hasOwn(record, key) ? record[key] : undefined;
}

/** Returns true for the current or former name of an option in the table. */
export function isOption({ kinds, formerNames = {} }: OptionTable, name: string): boolean {
  return Object.hasOwn(kinds, name) || Object.hasOwn(formerNames, name);
}

function optionName(
  context: LoadContext,
  table: OptionTable,
  entry: YamlEntry,
): string | undefined {
  if (Object.hasOwn(table.kinds, entry.key)) return entry.key;
  const name = lookUp(table.formerNames, entry.key);
  if (name !== undefined) {
    const message = `${table.noun} ${entry.key} is the former name of ${name}`;
    context.report.warning("FORMER_NAME", entry.keySpan, message, `write ${name}`);
    return name;
  }
  const known = Object.keys(table.kinds);
  const message = `there is no ${table.noun} ${JSON.stringify(entry.key)}`;
  const hint = unknownHint(table, entry.key, known);
  if (table.unknownWarnsInSimulation && context.simulation) {
    context.report.warning("UNKNOWN_OPTION", entry.keySpan, message, hint);
    return entry.key;
  }
  context.report.error("UNKNOWN_OPTION", entry.keySpan, message, hint);
  return undefined;
}

function unknownHint(table: OptionTable, name: string, known: readonly string[]): string {
  const place = lookUp(table.elsewhere, name);
  if (place !== undefined) return place;
  const former = closest(name, known)
    ? undefined
    : closest(name, Object.keys(table.formerNames ?? {}));
  const meant = former === undefined ? name : table.formerNames![former]!;
  return didYouMean(meant, known, table.otherwise ?? `known here: ${known.join(", ")}`);
}

function normalize(kind: OptionKind, text: string): string | undefined {
  if (typeof kind !== "string") {
    return kind.find((choice) => choice.toLowerCase() === text.toLowerCase());
  }
  switch (kind) {
    case "boolean": {
      const value = parseBoolean(text);
      return value === undefined ? undefined : String(value);
    }
    case "integer":
      return /^[+-]?\d+$/.test(text) ? text : undefined;
    case "count":
      return /^\+?\d+$/.test(text) ? text : undefined;
    case "duration":
      return plainDuration(text);
    case "node-durations":
      return plainDuration(text) ?? nodeDurations(text);
    case "score":
      return plainScore(text);
    case "threshold":
      return text.startsWith("-") ? undefined : plainScore(text);
    case "percent":
      return /^\d+(\.\d+)?\s*%?$/.test(text) ? text : undefined;
    case "failback":
      return failbackDelay(text) === undefined ? undefined : text.toLowerCase();
    case "text":
      return text;
  }
}

/** The policy engine, like Pacemaker, accepts INFINITY only in upper case. */
function plainScore(text: string): string | undefined {
  const [, sign = "", word] = /^([+-]?)(inf(?:inity)?)$/i.exec(text) ?? [];
  if (word !== undefined) return `${sign === "-" ? "-" : ""}INFINITY`;
  return parseScore(text) === undefined ? undefined : text;
}

function nodeDurations(text: string): string | undefined {
  const pairs = text.split(/[;\s]+/).filter((pair) => pair !== "");
  const plain = pairs.map((pair) => {
    const [, node, written = ""] = /^([^:]+):(.+)$/.exec(pair) ?? [];
    const duration = plainDuration(written);
    return node === undefined || duration === undefined ? undefined : `${node}:${duration}`;
  });
  return plain.length === 0 || plain.includes(undefined) ? undefined : plain.join(";");
}

function wordsFor(kind: OptionKind): string {
  if (typeof kind !== "string") return `one of ${kind.join(", ")}`;
  const words = {
    boolean: "true or false",
    integer: "a whole number",
    count: "a whole number, 0 or more",
    duration: "a duration",
    "node-durations": "a duration",
    score: "a score",
    threshold: "a whole number, 0 or more, or INFINITY",
    percent: "a percentage",
    failback: "always, never or after a time",
    text: "a text",
  };
  return words[kind];
}

function kindHint(kind: OptionKind, text: string): string {
  if (typeof kind !== "string") return choiceHint(text, kind);
  if (kind === "boolean") return booleanHint(text);
  const hints = {
    integer: "digits only, such as 30",
    count: "digits without a sign, such as 3",
    duration: DURATION_HINT,
    "node-durations": `${DURATION_HINT}; or one for each node: { node1: 0s, node2: 10s }`,
    score: "a whole number, INFINITY or -INFINITY",
    threshold: "such as 3",
    percent: "like 80%",
    failback: `after ${parseDuration(text) === undefined ? "5min" : text}`,
    text: "any text",
  };
  return hints[kind];
}
