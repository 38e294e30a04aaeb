import { closest, didYouMean } from "../../core/suggestion.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import { DURATION_HINT, parseDuration, plainDuration } from "../../core/written-duration.ts";
import { failbackDelay } from "../../model/definition/failback.ts";
import { parseScore } from "../../model/definition/score.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import type { LoadContext } from "./load-context.ts";
import { booleanHint, choiceHint } from "./value-hints.ts";
import { quote, readScalar } from "./value-readers.ts";

/** What an option with a Pacemaker name may hold. */
export type OptionKind =
  | "boolean"
  | "integer"
  | "count"
  | "duration"
  /** One for all nodes, or `node1:0s;node2:10s`. */
  | "node-durations"
  | "score"
  | "threshold"
  | "percent"
  /** always, never, or `after 5min`. */
  | "failback"
  | "text"
  | readonly string[];

export interface OptionTable {
  /** What the options are called in messages: "cluster option". */
  readonly noun: string;
  readonly kinds: Readonly<Record<string, OptionKind>>;
  /** Options that load and have no effect, each with a hint. */
  readonly ignored?: Readonly<Record<string, string>>;
  /** Former names, each with the name in use. */
  readonly formerNames?: Readonly<Record<string, string>>;
  /** Former values of any option, with the value in use. */
  readonly formerValues?: Readonly<Record<string, string>>;
  /** Names that belong to something else, with what to do. */
  readonly elsewhere?: Readonly<Record<string, string>>;
  /** Where a name may belong that is not like any of these. */
  readonly otherwise?: string;
  /** Reading a CIB of others: unknown names are only doubtful. */
  readonly unknownWarnsInSimulation?: boolean;
}

/** The name and the value of an option in their newest spelling; undefined after a complaint. */
export function readOption(
  context: LoadContext,
  table: OptionTable,
  entry: YamlEntry,
): { name: string; value: string } | undefined {
  const name = optionName(context, table, entry);
  const scalar = readScalar(context, entry.value, `${table.noun} ${entry.key}`);
  if (name === undefined || scalar === undefined) return undefined;
  const written = scalar.text.trim();
  const kind = lookUp(table.kinds, name) ?? "text";
  // What was the name of something else once may be the value of another option today.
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
    // The policy engine has its own way with the odd values of others, as Pacemaker does.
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

/** A share of 1 where a percentage belongs would be next to nothing. */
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

/** An option of another manager in its newest spelling; undefined if it is unknown or can't have that value. */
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

/** A record's own entry: words from a file may be `constructor`, too. */
function lookUp<Value>(
  record: Readonly<Record<string, Value>> | undefined,
  key: string,
): Value | undefined {
  return record !== undefined && Object.hasOwn(record, key) ? record[key] : undefined;
}

/** Whether it is an option of the table, by its name or a former one. */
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

/** The policy engine knows infinity in capitals only, as Pacemaker does. */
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
