import type { Span } from "./source-text.ts";
import type { YamlEntry, YamlMap, YamlValue } from "./yaml-tree.ts";

export type Plain = string | Plain[] | { [key: string]: Plain };

/** Builds a map that is not in the file. Its diagnostics point to `span`. */
export function generatedMap(plain: Record<string, Plain>, span: Span): YamlMap {
  const entries = Object.entries(plain).map(([key, value]) =>
    generatedEntry(key, generatedValue(value, span), span),
  );
  return { kind: "map", entries, span, weight: 1 };
}

export function generatedEntry(key: string, value: YamlValue, span: Span): YamlEntry {
  // A key that shares its span object with its value would be reported as having no value.
  return { key, keySpan: { ...span }, value };
}

export function generatedValue(plain: Plain, span: Span): YamlValue {
  if (typeof plain === "string")
    return { kind: "scalar", text: plain, isNull: false, span, weight: 1 };
  if (!Array.isArray(plain)) return generatedMap(plain, span);
  return { kind: "list", items: plain.map((each) => generatedValue(each, span)), span, weight: 1 };
}

export function entryOf(map: YamlValue | undefined, key: string): YamlEntry | undefined {
  return map?.kind === "map" ? map.entries.find((each) => each.key === key) : undefined;
}

/** Replaces the entries with the same keys in place, and appends the others. */
export function withEntries(map: YamlMap, entries: readonly YamlEntry[]): YamlMap {
  const byKey = new Map([...map.entries, ...entries].map((each) => [each.key, each]));
  return { ...map, entries: [...byKey.values()] };
}
