import type { Millis } from "../../core/units.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import { DURATION_HINT, formatDuration, parseDuration } from "../../core/written-duration.ts";
import { parseScore, type Score } from "../../model/definition/score.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlMap, YamlScalar, YamlValue } from "../yaml/yaml-tree.ts";
import { shortened } from "../yaml/yaml-tree.ts";
import type { LoadContext } from "./load-context.ts";
import { booleanHint, choiceHint, oneValueHint, scoreHint } from "./value-hints.ts";

/** A string with its source position. */
export interface Word {
  readonly text: string;
  readonly span: Span;
}

export interface Limits {
  readonly min?: number;
  readonly max?: number;
}

/** Describes a value for use in a message. */
export function describeValue(value: YamlValue): string {
  if (value.kind === "list") return "a list";
  if (value.kind === "map") return "a map";
  return value.isNull ? "nothing" : quote(value.text);
}

export function quote(text: string): string {
  return JSON.stringify(shortened(text));
}

/** Reads a non-empty scalar. `hint` is shown if it is empty. */
export function readText(
  context: LoadContext,
  value: YamlValue,
  what: string,
  hint = "write a value, or leave the key out",
): string | undefined {
  const scalar = readScalar(context, value, what);
  if (scalar === undefined) return undefined;
  if (scalar.text.trim() !== "") return scalar.text;
  context.report.error("EMPTY_VALUE", value.span, `${what} is empty`, hint);
  return undefined;
}

/** A scalar, which may be empty. */
export function readScalar(
  context: LoadContext,
  value: YamlValue,
  what: string,
): YamlScalar | undefined {
  if (value.kind === "scalar") return value;
  const message = `${what} must be one value, not ${describeValue(value)}`;
  context.report.error("WRONG_TYPE", value.span, message, oneValueHint(value));
  return undefined;
}

/**
 * Warns of `{ lanplus }`. The forms `{ lanplus: }` and `{ lanplus: "" }` are explicitly empty and
 * pass.
 */
export function warnOfBareName(
  context: LoadContext,
  { key, keySpan, value }: YamlEntry,
  where: string,
): void {
  if (value.span !== keySpan) return;
  const message = `${quote(key)} in ${where} has no value`;
  const hint = `write one, such as ${key}: true; or ${key}: "" if it is to be empty`;
  context.report.warning("NO_VALUE", keySpan, message, hint);
}

/** Reads a map, treating null as an empty one. `example` is used in the hint. */
export function readMap(
  context: LoadContext,
  value: YamlValue,
  what: string,
  example: string,
): YamlMap | undefined {
  if (value.kind === "map") return value;
  if (value.kind === "scalar" && value.isNull) {
    return { kind: "map", entries: [], span: value.span, weight: 1 };
  }
  const message = `${what} must be a map of \`key: value\`, not ${describeValue(value)}`;
  const [, key, sign, rest] =
    (value.kind === "scalar" && /^([\w.-]+)(:|\s*=\s*)(\S.*)$/.exec(value.text)) || [];
  const form = sign === ":" ? "put a space after the colon" : "write a colon and a space";
  const hint = key === undefined ? example : `${form}: ${key}: ${rest}`;
  context.report.error("WRONG_TYPE", value.span, message, hint);
  return undefined;
}

/** Returns the items of a list. A single value counts as one item, and null as none. */
export function readItems(value: YamlValue): readonly YamlValue[] {
  if (value.kind === "list") return value.items;
  return value.kind === "scalar" && value.isNull ? [] : [value];
}

/** A list of words, or one word. */
export function readWords(context: LoadContext, value: YamlValue, what: string): Word[] {
  return readItems(value).flatMap((item) => {
    const text = readText(context, item, what);
    return text === undefined ? [] : { text: text.trim(), span: item.span };
  });
}

export function readInteger(
  context: LoadContext,
  value: YamlValue,
  what: string,
  limits: Limits = {},
): number | undefined {
  const text = readText(context, value, what);
  if (text === undefined) return undefined;
  const number = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = limits;
  if (number >= min && number <= max) return number;
  const message = Number.isNaN(number)
    ? `${what} must be a whole number, not ${quote(text)}`
    : `${what} is ${text}, which is out of range`;
  context.report.error("BAD_NUMBER", value.span, message, rangeHint(limits));
  return undefined;
}

function rangeHint({ min, max }: Limits, write: (limit: number) => string = String): string {
  if (min !== undefined && max !== undefined) return `from ${write(min)} to ${write(max)}`;
  if (min !== undefined) return `${write(min)} or more`;
  return max === undefined ? "digits only, such as 3" : `${write(max)} or less`;
}

export function readBoolean(
  context: LoadContext,
  value: YamlValue,
  what: string,
): boolean | undefined {
  const text = readText(context, value, what);
  if (text === undefined) return undefined;
  const found = parseBoolean(text.trim());
  if (found === undefined) {
    const message = `${what} must be true or false, not ${quote(text)}`;
    context.report.error("BAD_BOOLEAN", value.span, message, booleanHint(text));
  }
  return found;
}

export function readDuration(
  context: LoadContext,
  value: YamlValue,
  what: string,
  limits: Limits = {},
): Millis | undefined {
  const text = readText(context, value, what);
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined) {
    const message = `${what} must be a duration, not ${quote(text)}`;
    context.report.error("BAD_DURATION", value.span, message, DURATION_HINT);
    return undefined;
  }
  const { min = 0, max = Number.MAX_SAFE_INTEGER } = limits;
  if (ms >= min && ms <= max) return ms;
  const hint = rangeHint(limits, formatDuration);
  context.report.error(
    "BAD_DURATION",
    value.span,
    `${what} is ${text}, which is out of range`,
    hint,
  );
  return undefined;
}

export function readScore(context: LoadContext, value: YamlValue, what: string): Score | undefined {
  const text = readText(context, value, what);
  if (text === undefined) return undefined;
  const score = parseScore(text) ?? (/^([+-]?)inf$/i.test(text) ? infinity(text) : undefined);
  if (score === undefined) {
    const message = `${what} can't be ${quote(text)}`;
    context.report.error("BAD_SCORE", value.span, message, scoreHint(text));
  }
  return score;
}

function infinity(text: string): Score | undefined {
  return parseScore(text.replace(/inf/i, "INFINITY"));
}

export function readChoice<Choice extends string>(
  context: LoadContext,
  value: YamlValue,
  what: string,
  choices: readonly Choice[],
): Choice | undefined {
  const text = readText(context, value, what);
  if (text === undefined) return undefined;
  const found = choices.find((choice) => choice.toLowerCase() === text.trim().toLowerCase());
  if (found !== undefined) return found;
  const message = `${what} must be ${choices.length > 1 ? "one of " : ""}${choices.join(", ")}, not ${quote(text)}`;
  context.report.error("BAD_CHOICE", value.span, message, choiceHint(text, choices));
  return undefined;
}
