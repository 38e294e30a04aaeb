import { type Document, isMap, isPair, isSeq, type Node, parseDocument, visit } from "yaml";
import { flowText, isPlainMap, type Plain, type PlainMap } from "../write/flow-text.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import { SourceText } from "../yaml/source-text.ts";
import { readYamlTree, type YamlValue } from "../yaml/yaml-tree.ts";
import { type Collection, YamlSplices } from "./yaml-splices.ts";

/** Far more than one command changes. */
const STEPS_MAX = 1_000;

/** The values of a definition as the loader reads them, with aliases expanded; undefined if it is not a YAML map. */
export function readPlain(text: string): PlainMap | undefined {
  const report = new DefinitionReport(new SourceText(text, undefined), true);
  const tree = readYamlTree(text, report);
  return tree?.kind === "map" && !report.hasErrors ? (plainOf(tree) as PlainMap) : undefined;
}

function plainOf(value: YamlValue): Plain {
  if (value.kind === "scalar") return value.text;
  if (value.kind === "list") return value.items.map(plainOf);
  const entries = value.entries.map((entry) => [entry.key, plainOf(entry.value)]);
  // A resource may be named `constructor`.
  return Object.setPrototypeOf(Object.fromEntries(entries), null);
}

export function isSame(a: Plain | undefined, b: Plain | undefined): boolean {
  if (typeof a !== "object" || typeof b !== "object") return a === b;
  const others = new Map(Object.entries(b));
  if (Array.isArray(a) !== Array.isArray(b) || Object.keys(a).length !== others.size) return false;
  return Object.entries(a).every(([key, value]) => isSame(value, others.get(key)));
}

/**
 * Changes a definition's text so that it has exactly the wanted values, and keeps its comments and layout.
 * Each step corrects one difference and reads the text again. An alias whose anchor has changed is therefore
 * found as a difference, and written out. Returns undefined if the layout cannot be edited.
 */
export function patchDefinition(original: string, wanted: PlainMap): string | undefined {
  if (isSame(readPlain(original), wanted)) return original;
  const mark = original.startsWith("\ufeff") ? "\ufeff" : "";
  const newline = original.includes("\r\n") ? "\r\n" : "\n";
  let text = original.slice(mark.length).replaceAll("\r\n", "\n").replace(/\n?$/, "\n");
  for (let step = 0; step < STEPS_MAX; step++) {
    const found = readPlain(text);
    if (found === undefined) break;
    if (isSame(found, wanted)) return mark + text.replaceAll("\n", newline);
    text = new PatchStep(text).run(found, wanted);
  }
  return undefined;
}

class PatchStep {
  readonly #text: string;
  readonly #document: Document;
  readonly #splices: YamlSplices;

  constructor(text: string) {
    this.#text = text;
    this.#document = parseDocument(text, { schema: "failsafe", keepSourceTokens: true });
    this.#splices = new YamlSplices(text);
  }

  run(found: PlainMap, wanted: PlainMap): string {
    return this.#map(this.#document.contents as Collection, found, wanted);
  }

  #map(node: Collection, found: PlainMap, wanted: PlainMap, levels?: number): string {
    const values = new Map(Object.entries(wanted));
    const keys = [...values.keys(), ...Object.keys(found)];
    const key = keys.find((each) => !isSame(found[each], values.get(each)))!;
    const written = node.items.map((item) => (isPair(item) ? String(item.key) : ""));
    const index = written.indexOf(key);
    const value = values.get(key);
    // Each node, resource, constraint and device gets one line.
    const below = levels === undefined ? (/^(constraints|fencing)$/.test(key) ? 2 : 1) : levels - 1;
    // A merged key is removed with its merge. Later steps restore the other keys.
    if (value === undefined) return this.#remove(node, index < 0 ? written.indexOf("<<") : index);
    if (index < 0) return this.#splices.insert(node, written.length, { [key]: value }, below + 1);
    return this.#change(node, index, found[key]!, value, below);
  }

  #list(node: Collection, found: Plain[], wanted: Plain[]): string {
    const longer = found.length > wanted.length ? found : wanted;
    const index = longer.findIndex((_, i) => !isSame(found[i], wanted[i]));
    if (found.length > wanted.length) return this.#remove(node, index);
    if (found.length < wanted.length) return this.#splices.insert(node, index, [wanted[index]!], 1);
    return this.#change(node, index, found[index]!, wanted[index]!, 0);
  }

  #change(parent: Collection, index: number, found: Plain, wanted: Plain, levels: number): string {
    const node = valueAt(parent, index);
    if (isMap(node) && node.items.length > 0 && isPlainMap(wanted)) {
      return this.#map(node as Collection, found as PlainMap, wanted, levels);
    }
    if (isSeq(node) && node.items.length > 0 && Array.isArray(wanted)) {
      return this.#list(node as Collection, found as Plain[], wanted);
    }
    return this.#expandAliasOf(node) ?? this.#splices.replace(parent, index, wanted, levels);
  }

  #remove(parent: Collection, index: number): string {
    return this.#expandAliasOf(valueAt(parent, index)) ?? this.#splices.remove(parent, index);
  }

  /** Writes out one alias of an anchor within `node`, which is about to disappear. */
  #expandAliasOf(node: Node | null): string | undefined {
    const [start = 0, end = 0] = node?.range ?? [];
    let text: string | undefined;
    visit(this.#document, {
      Alias: (_key, alias) => {
        const target = alias.resolve(this.#document);
        if (!target?.range || target.range[0] < start || target.range[0] >= end) return undefined;
        const value = flowText(target.toJS(this.#document, { reviver: (_, each) => each ?? "" }));
        text = this.#text.slice(0, alias.range![0]) + value + this.#text.slice(alias.range![1]);
        return visit.BREAK;
      },
    });
    return text;
  }
}

function valueAt(parent: Collection, index: number): Node | null {
  const item = parent.items[index]!;
  return isPair(item) ? item.value : item;
}
