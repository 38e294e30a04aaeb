import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseDocument,
  type YAMLMap,
} from "yaml";
import { closest } from "../../core/suggestion.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import type { DefinitionReport } from "./definition-report.ts";
import type { Span } from "./source-text.ts";
import { OPEN_BRACKET_HINT } from "./text-checks.ts";
import { reportYamlProblem, withoutFollowUpErrors } from "./yaml-problems.ts";

/** A YAML value reduced to scalars, lists and maps, each with its source position. */
export type YamlValue = YamlScalar | YamlList | YamlMap;

/** A scalar as it was written: 0644 stays "0644", and yes stays "yes". */
export interface YamlScalar {
  readonly kind: "scalar";
  readonly text: string;
  /** True for a missing value, or an unquoted ~ or null. */
  readonly isNull: boolean;
  readonly span: Span;
  readonly weight: number;
}

export interface YamlList {
  readonly kind: "list";
  readonly items: readonly YamlValue[];
  readonly span: Span;
  readonly weight: number;
}

export interface YamlMap {
  readonly kind: "map";
  readonly entries: readonly YamlEntry[];
  readonly span: Span;
  readonly weight: number;
}

export interface YamlEntry {
  readonly key: string;
  readonly keySpan: Span;
  readonly value: YamlValue;
}

/** Deeper than any definition goes, and shallow enough for recursion. */
const DEPTH_MAX = 32;
/** Limits the total number of values after alias expansion, which can grow exponentially. */
const VALUES_MAX = 500_000;
/** One unclosed quote causes a parser error for every later quote. */
const ERRORS_MAX = 200;

/** Parses YAML 1.2. Returns undefined if the text is empty or has errors, which go to `report`. */
export function readYamlTree(text: string, report: DefinitionReport): YamlValue | undefined {
  const document = parseQuietly(text);
  if (document === undefined) {
    const message = "the nesting is too deep to be read as YAML";
    report.error("YAML_TOO_DEEP", undefined, message, OPEN_BRACKET_HINT);
    return undefined;
  }
  const tooDeep = document.errors.find((each) => each.code === "RESOURCE_EXHAUSTION");
  const errors = tooDeep === undefined ? document.errors.slice(0, ERRORS_MAX) : [tooDeep];
  for (const problem of withoutFollowUpErrors(text, errors))
    reportYamlProblem(report, text, problem);
  for (const problem of document.warnings) reportYamlProblem(report, text, problem);
  if (document.errors.length > 0 || document.contents === null) return undefined;
  const builder = new TreeBuilder(report);
  const tree = builder.build(document.contents as Node, 0);
  return builder.broken ? undefined : tree;
}

/** The failsafe schema resolves nothing: what `yes` or `010` means is decided where it is read. */
export function parseQuietly(text: string) {
  // Hostile input can cause a hundred thousand errors, whose stack traces are costly and unused.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return parseDocument(text, {
      schema: "failsafe",
      uniqueKeys: false,
      prettyErrors: false,
      logLevel: "error",
      keepSourceTokens: false,
    });
  } catch (error) {
    // The parser recurses: a hundred thousand brackets exhaust the stack.
    if (error instanceof RangeError) return undefined;
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

class TreeBuilder {
  readonly #report: DefinitionReport;
  /** undefined while the anchored value is still being built. */
  readonly #anchors = new Map<string, YamlValue | undefined>();
  #values = 0;
  /** True if the tree is incomplete, so that further diagnostics would mislead. */
  broken = false;

  constructor(report: DefinitionReport) {
    this.#report = report;
  }

  build(node: Node | null, depth: number): YamlValue | undefined {
    const span = spanOf(node);
    if (depth > DEPTH_MAX) {
      this.broken = true;
      const message = `nested deeper than ${DEPTH_MAX} levels`;
      this.#report.error("YAML_TOO_DEEP", span, message, OPEN_BRACKET_HINT);
      return undefined;
    }
    if (!this.#count(1, span)) return undefined;
    if (node === null) return { kind: "scalar", text: "", isNull: true, span, weight: 1 };
    if (isAlias(node)) return this.#alias(node.source, span);
    const anchor = "anchor" in node ? node.anchor : undefined;
    if (anchor !== undefined) this.#anchors.set(anchor, undefined);
    const value = this.#buildPlain(node, span, depth);
    if (anchor !== undefined) this.#anchors.set(anchor, value);
    return value;
  }

  #buildPlain(node: Node, span: Span, depth: number): YamlValue | undefined {
    if (isScalar(node)) {
      const plain = node.type === "PLAIN" || node.type === undefined;
      const text = String((plain ? node.source : node.value) ?? node.value ?? "");
      const isNull = plain && /^(|~|null|Null|NULL)$/.test(text);
      return { kind: "scalar", text: isNull ? "" : text, isNull, span, weight: 1 };
    }
    if (isSeq(node)) {
      const items = node.items.flatMap((item) => this.build(item as Node | null, depth + 1) ?? []);
      return { kind: "list", items, span, weight: 1 + sumOfWeights(items) };
    }
    return isMap(node) ? this.#buildMap(node, span, depth) : undefined;
  }

  #buildMap(node: YAMLMap, span: Span, depth: number): YamlMap {
    const entries = new Map<string, YamlEntry>();
    const merges: YamlEntry[] = [];
    let before: YamlEntry | undefined;
    for (const pair of node.items as Pair<Node, Node | null>[]) {
      const entry = this.#buildEntry(pair, depth);
      if (entry === undefined) continue;
      const isBare = node.flow === true && pair.value === null;
      const whole = isBare ? this.#joinNumber(before, entry) : undefined;
      before = whole ?? entry;
      if (whole !== undefined) {
        entries.set(whole.key, whole);
        continue;
      }
      if (entry.key === "<<" && entry.value.kind !== "scalar") merges.push(entry);
      else if (!entries.has(entry.key)) entries.set(entry.key, entry);
      else this.#reportDuplicate(entry);
    }
    for (const merge of merges) this.#merge(merge, entries);
    const list = [...entries.values()];
    const weight = 1 + sumOfWeights(list.map((entry) => entry.value));
    return { kind: "map", entries: list, span, weight };
  }

  #buildEntry(pair: Pair<Node, Node | null>, depth: number): YamlEntry | undefined {
    const keySpan = spanOf(pair.key);
    const key = this.build(pair.key, depth + 1);
    const value = this.build(pair.value ?? null, depth + 1);
    if (key === undefined || value === undefined) return undefined;
    if (key.kind !== "scalar") {
      this.broken = true;
      const message = "a key must be a plain word, not a list or a map";
      this.#report.error("YAML_KEY", keySpan, message, "quote it to make it a string: '[a]': …");
      return undefined;
    }
    if (pair.value !== null && pair.value !== undefined) return { key: key.text, keySpan, value };
    const isPlain = isScalar(pair.key) && pair.key.type === "PLAIN";
    const isDivisible = isPlain || /[\w.-][:=]/.test(key.text);
    const divided = isDivisible ? this.#divide(key, keySpan) : undefined;
    return divided ?? { key: key.text, keySpan, value: { ...value, span: keySpan } };
  }

  /** `{ timeout: 0,5s }`: in braces the comma ends the value, and 5s is a name. */
  #joinNumber(
    before: YamlEntry | undefined,
    { key, keySpan: { start, end } }: YamlEntry,
  ): YamlEntry | undefined {
    const first = before?.value.kind === "scalar" ? before.value : undefined;
    if (before === undefined || first === undefined || first.span.end + 1 !== start)
      return undefined;
    if (!/^[+-]?\d+$/.test(first.text) || !/^\d+\s*[a-z%]*$/i.test(key)) return undefined;
    const isGrouped = /^\d{3}$/.test(key) && !/^[+-]?0/.test(first.text);
    const text = first.text + (isGrouped ? "" : ".") + key;
    const span = { start: first.span.start, end };
    const message = `the comma cuts "${first.text},${key}" in two`;
    const hint = isGrouped ? `write ${text}` : `write decimals with a point: ${text}`;
    this.#report.mistake("NUMBER_CUT", span, message, hint);
    return this.#report.inForce ? undefined : { ...before, value: { ...first, text, span } };
  }

  /** `{ file:/etc/x }`: without a space after it, the colon is part of a key that has no value. */
  #divide(written: YamlScalar, span: Span): YamlEntry | undefined {
    const [, key, between, quote, text] =
      /^([\w.-]+)(\s*[:=]\s*|\s+)(["']?)(\S(?:.*\S)?)\3$/s.exec(written.text) ?? [];
    if (key === undefined || between === undefined || text === undefined) return undefined;
    const shown = `${quote}${maskValue(key, text)}${quote}`;
    const message = `"${shortened(key + between + shown)}" is a name without a value`;
    // The text is a URL whose key is missing.
    const isAddress = text.startsWith("//");
    const whole = isAddress ? `NAME: ${written.text}` : `${key}: ${shown}`;
    const hint = `put a colon and a space between the two: ${shortened(whole)}`;
    this.#report.mistake("NO_SPACE", span, message, hint);
    if (this.#report.inForce) return undefined;
    if (isAddress) return { key: written.text, keySpan: span, value: { ...written, text: "" } };
    // Return the intended entry, to avoid follow-up errors.
    const start = span.start + key.length + between.length;
    const value = { ...written, text, span: { start, end: span.end } };
    return { key, keySpan: { start: span.start, end: span.start + key.length }, value };
  }

  #reportDuplicate(entry: YamlEntry): void {
    const hint = "remove one of the two, or give it another name";
    const message = `${JSON.stringify(entry.key)} is given twice`;
    this.#report.error("DUPLICATE_KEY", entry.keySpan, message, hint);
  }

  /** Applies `<<: *base`. Keys of the map itself take precedence. */
  #merge(merge: YamlEntry, entries: Map<string, YamlEntry>): void {
    const sources = merge.value.kind === "list" ? merge.value.items : [merge.value];
    for (const source of sources) {
      if (source.kind !== "map") {
        const message = "<< takes a map, or a list of maps";
        this.#report.error("YAML_MERGE", merge.keySpan, message, "<<: *base, or <<: [*one, *two]");
        continue;
      }
      for (const entry of source.entries) {
        if (!entries.has(entry.key)) entries.set(entry.key, entry);
      }
    }
  }

  #alias(name: string, span: Span): YamlValue | undefined {
    const value = this.#anchors.get(name);
    if (value !== undefined) return this.#count(value.weight, span) ? value : undefined;
    this.broken = true;
    const inside = this.#anchors.has(name);
    if (inside) {
      const message = `*${name} refers to a value that contains it`;
      this.#report.error("YAML_ALIAS", span, message, `write the value itself instead of *${name}`);
      return undefined;
    }
    const near = closest(name, this.#anchors.keys());
    const hint =
      near === undefined ? `a value that begins with * needs quotes` : `did you mean *${near}?`;
    // The name may be an unquoted password.
    this.#report.error("YAML_ALIAS", span, "no anchor precedes this alias", hint);
    return undefined;
  }

  #count(weight: number, span: Span): boolean {
    const before = this.#values;
    this.#values += weight;
    if (this.#values <= VALUES_MAX) return true;
    this.broken = true;
    if (before <= VALUES_MAX) {
      const message = `aliases expand the file to more than ${VALUES_MAX} values`;
      const hint = "write the values instead of aliases of aliases";
      this.#report.error("YAML_TOO_LARGE", span, message, hint);
    }
    return false;
  }
}

/** Truncates text that a message quotes. */
export function shortened(text: string): string {
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

function sumOfWeights(values: readonly YamlValue[]): number {
  return values.reduce((sum, value) => sum + value.weight, 0);
}

function spanOf(node: Node | null | undefined): Span {
  const range = node?.range;
  return range ? { start: range[0], end: range[1] } : { start: 0, end: 0 };
}
