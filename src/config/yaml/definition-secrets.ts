import { isAlias, isMap, isNode, isScalar, isSeq, type Node, type Scalar } from "yaml";
import { editDistance } from "../../core/suggestion.ts";
import {
  isOrdinaryWord,
  maskLine,
  mayHaveSecrets,
  searchedValues,
  secretsIn,
} from "../../model/definition/secret-mask.ts";
import { parseQuietly } from "./yaml-tree.ts";

export interface DefinitionSecrets {
  /** The text with asterisks in place of its secrets. All else keeps its line and column. */
  readonly masked: string;
  readonly values: readonly string[];
  /** The values that can be hidden in any message without garbling its words or names. */
  readonly distinctive: readonly string[];
}

/** A key that has swallowed its value: `{ password:abc }`. */
const JOINED = /^([\w.-]+)[\s:=]+(\S.*)$/s;

/** Beyond the depth at which the loader refuses a text. */
const DEPTH_MAX = 100;

let last: { readonly text: string; readonly secrets: DefinitionSecrets } | undefined;

/**
 * Finds the secrets of a definition by its YAML structure, so that the style of a scalar and aliases
 * make no difference. Comments, and texts with syntax errors, are also searched line by line.
 */
export function definitionSecrets(text: string): DefinitionSecrets {
  if (last?.text !== text) last = { text, secrets: search(text) };
  return last.secrets;
}

export function maskDefinition(text: string): string {
  return definitionSecrets(text).masked;
}

/** Makes a masked definition loadable: YAML reads a value that begins with an asterisk as an alias. */
export function withPlaceholders(masked: string): string {
  return masked.replace(/(?<=[\s,[{])(?:\*{2,}|\*(?![\w-]))/g, (run) => "x".repeat(run.length));
}

export function hasSecrets(text: string): boolean {
  return definitionSecrets(text).values.length > 0;
}

function search(text: string): DefinitionSecrets {
  if (!mayHaveSecrets(text)) return { masked: text, values: [], distinctive: [] };
  const document = parseQuietly(text);
  const finder = new SecretFinder(text);
  finder.visit(document?.contents, []);
  const unparsed = document?.errors.length === 0 ? /(?<=^|\s)#.*/gm : /.+/g;
  const { values } = finder;
  const publicWords = [...finder.publicWords].join("\n");
  const distinctive = searchedValues(values).filter(
    (value) => !isOrdinaryWord(value) && !publicWords.includes(value),
  );
  const masked = hideAll(finder.characters.join(""), distinctive).replace(unparsed, (line) =>
    maskLine(/\burl:/.test(line) ? hideAll(line, secretsIn("", line, true)) : line),
  );
  return { masked, values, distinctive };
}

function hideAll(text: string, secrets: readonly string[]): string {
  return secrets
    .toSorted((a, b) => b.length - a.length)
    .reduce((masked, secret) => masked.replaceAll(secret, stars(secret)), text);
}

/** Keeps line breaks and indentation. */
function stars(text: string): string {
  return text.replace(/\S.*/g, (line) => "*".repeat(line.length));
}

class SecretFinder {
  readonly characters: string[];
  readonly values: string[] = [];
  /** The keys, which include the names of nodes and resources. */
  readonly publicWords = new Set<string>();
  readonly #text: string;
  readonly #anchors = new Map<string, Node>();
  /** Bounds the work on aliases of aliases. */
  readonly #visited = new Set<string>();

  constructor(text: string) {
    this.#text = text;
    this.characters = text.split("");
  }

  /** `path`: the keys that lead to the node. */
  visit(node: unknown, path: readonly string[], depth = 0): void {
    if (!isNode(node) || depth > DEPTH_MAX) return;
    for (const secret of secretsIn(nameOf(path), this.#misread(node) ?? "")) {
      this.values.push(secret);
      // An anchor or a tag precedes the node's range; an alias or a comment begins one character in.
      const at = this.#text.lastIndexOf(secret, (node.range?.[0] ?? 0) + 1);
      if (at >= 0) this.characters.fill("*", at, at + secret.length);
    }
    if (isAlias(node)) {
      const target = this.#anchors.get(node.source);
      const use = `${target?.range?.[0]} ${isReceiver(path)} ${isMap(target) || nameOf(path)}`;
      if (this.#visited.has(use)) return;
      this.#visited.add(use);
      this.visit(target, path, depth + 1);
      return;
    }
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, node);
    if (isScalar(node)) {
      this.#hide(node, secretsIn(nameOf(path), String(node.value ?? ""), isReceiver(path)));
    } else if (isSeq(node)) for (const item of node.items) this.visit(item, path, depth + 1);
    else {
      let previous = path;
      for (const { key, value } of node.items) {
        // Unquoted, the passwords `{abc}` and `a,bc` are read as keys without a value.
        if (value === null) this.visit(key, previous, depth + 1);
        const name = this.#visitKey(key, path, value !== null);
        if (value !== null) previous = [...path, name];
        this.visit(value, previous, depth + 1);
      }
    }
  }

  /** An unquoted password that begins with `*`, `!`, `&` or `#` is read as YAML syntax. */
  #misread(node: Node): string | undefined {
    if (isAlias(node)) return this.#anchors.has(node.source) ? undefined : node.source;
    if (!isScalar(node) || node.value) return undefined;
    return node.tag ?? node.anchor ?? node.comment?.match(/^\S+/)?.[0];
  }

  #visitKey(written: unknown, path: readonly string[], hasValue: boolean): string {
    const key = isAlias(written) ? this.#anchors.get(written.source) : written;
    if (!isScalar(key)) return "";
    if (key.anchor !== undefined) this.#anchors.set(key.anchor, key);
    const text = String(key.value ?? "");
    const [, name = "", value] = JOINED.exec(text) ?? [];
    if (value !== undefined) this.#hide(key, secretsIn(name, value, isReceiver(path)));
    else if (hasValue) this.publicWords.add(text);
    return text;
  }

  #hide({ range, value, type }: Scalar, secrets: readonly string[]): void {
    if (secrets.length === 0 || !range) return;
    for (const secret of secrets) this.values.push(secret);
    const [start, end] = range;
    const source = this.#text.slice(start, end);
    // Escapes and folding can spell a secret differently: then the whole scalar is hidden.
    const isLiteral = source.includes(String(value).trim());
    const masked = isLiteral
      ? hideAll(
          source,
          secrets.map((secret) => secret.trim()),
        )
      : stars(source);
    for (let at = 0; at < masked.length; at++) {
      if (masked[at] === "*") this.characters[start + at] = "*";
    }
    // YAML reads the end of the unquoted password `abc #def` as a comment.
    const tail = /^([ \t]+#)\S.*/.exec(this.#text.slice(end));
    if (tail !== null && type === "PLAIN" && masked.endsWith("*")) {
      this.characters.fill("*", end + tail[1]!.length, end + tail[0].length);
    }
  }
}

/** The name of the setting; empty where the key is the name of a host or tag, such as `compass`. */
function nameOf(path: readonly string[]): string {
  const isChosen = path.length === 2 && ["nodes", "tags"].includes(path[0] ?? "");
  if (isChosen || ["servers", "targets", "topology"].includes(path.at(-2) ?? "")) return "";
  const name = path.at(-1) ?? "";
  return resembles(name, "password") ? "password" : name;
}

function isReceiver(path: readonly string[]): boolean {
  return resembles(path[0] ?? "", "alerts") || path.includes("notify");
}

/** Allows for one typing error: diagnostics quote exactly the lines that have one. */
function resembles(key: string, word: string): boolean {
  return Math.abs(key.length - word.length) <= 1 && editDistance(key.toLowerCase(), word) <= 1;
}
