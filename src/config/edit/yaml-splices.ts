import {
  isCollection,
  isPair,
  isScalar,
  Lexer,
  type Node,
  type Pair,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { flowText, type Plain } from "../write/flow-text.ts";

export type Collection = YAMLMap<Node, Node | null> | YAMLSeq<Node>;
type Item = Pair<Node, Node | null> | Node;

/**
 * Single changes to YAML source. Each method returns the new text, in which all other lines are unchanged.
 * The text has LF line ends and a final newline. `levels` is the number of levels to write in block style.
 */
export class YamlSplices {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Inserts a map with one pair, or a list with one item, at `index` of a collection that is not empty. */
  insert(parent: Collection, index: number, added: Plain, levels: number): string {
    if (parent.flow) return this.#insertFlow(parent, index, flowText(added).slice(1, -1).trim());
    const first = this.#start(parent, 0);
    const indent = this.#indent(first);
    const lines = blockText(added, Math.max(1, levels), indent);
    if (index === 0) return this.#splice(first, first, `${lines.trimStart()}\n${indent}`);
    let at = this.#lineEnd(this.#end(parent.items[index - 1]!));
    // Comments that are indented further belong to the previous item.
    at += new RegExp(`^(\\n${indent} +#.*)*`).exec(this.#text.slice(at))![0].length;
    return this.#splice(at, at, lines);
  }

  #insertFlow(parent: Collection, index: number, item: string): string {
    const [, close] = parent.range!;
    if (index < parent.items.length) {
      const at = this.#start(parent, index);
      return this.#splice(at, at, `${item}, `);
    }
    const start = this.#start(parent, index - 1);
    const end = this.#end(parent.items[index - 1]!);
    const lineEnd = this.#lineEnd(end);
    if (!this.#beginsLine(start) || close <= lineEnd) return this.#splice(end, end, `, ${item}`);
    const rest = this.#text.slice(end, lineEnd);
    const lines = `${rest}\n${this.#indent(start)}${item}`;
    return this.#splice(end, lineEnd, /^\s*,/.test(rest) ? `${lines},` : `,${lines}`);
  }

  /** Removes an item, together with the comments on lines that hold nothing else. */
  remove(parent: Collection, index: number): string {
    const start = this.#start(parent, index);
    const end = this.#end(parent.items[index]!);
    const lineEnd = this.#lineEnd(end);
    const rest = this.#text.slice(end, lineEnd);
    if (this.#beginsLine(start) && /^\s*,?\s*(#.*)?$/.test(rest)) {
      return this.#splice(this.#lineStart(start), lineEnd + 1, "");
    }
    const following = /^\s*, */.exec(rest)?.[0];
    if (following !== undefined) return this.#splice(start, end + following.length, "");
    const preceding = /,? *$/.exec(this.#text.slice(this.#lineStart(start), start))![0];
    return this.#splice(this.#beginsLine(start) ? start : start - preceding.length, end, "");
  }

  /** Replaces the value of an item. Comments within the old value move above the item. */
  replace(parent: Collection, index: number, value: Plain, levels: number): string {
    const item = parent.items[index]!;
    const start = this.#start(parent, index);
    const end = this.#end(item);
    const from = isPair(item) ? item.key.range![1] : start;
    const old = this.#text.slice(from, end);
    const space = /^:( +)[^\s#]/.exec(old)?.[1] ?? " ";
    const lead = isPair(item) ? `:${space}` : parent.flow ? "" : "- ";
    const indent = this.#indent(start);
    const rest = this.#text.slice(end, this.#lineEnd(end));
    const block = blockText(value, isPair(item) && !parent.flow ? levels : 0, `${indent}  `);
    const written = block.startsWith("\n") ? `:${rest}${block}` : lead + flowText(value) + rest;
    const tokens = [...new Lexer().lex(indent + this.#text.slice(start, end))];
    const comments = tokens
      .filter((each) => each.startsWith("#"))
      .map((each) => `${indent}${each}\n`);
    const line = this.#lineStart(start);
    return this.#splice(
      line,
      end + rest.length,
      comments.join("") + this.#text.slice(line, from) + written,
    );
  }

  /** The offset of an item's key, dash or anchor. */
  #start(parent: Collection, index: number): number {
    const item = parent.items[index]!;
    if (isPair(item)) return item.key.range![0];
    if (parent.srcToken?.type === "block-seq") {
      const tokens = parent.srcToken.items.flatMap(({ start }) => start);
      return tokens.filter(({ type }) => type === "seq-item-ind")[index]!.offset;
    }
    return item.anchor ? this.#text.lastIndexOf(`&${item.anchor}`, item.range![0]) : item.range![0];
  }

  /** The offset after an item's last character, without trailing comments. */
  #end(item: Item): number {
    if (isPair(item)) {
      const { key, value } = item;
      const isEmpty = value === null || (isScalar(value) && value.range![0] === value.range![1]);
      if (!isEmpty) return this.#end(value);
      return key.range![1] + /^( *:)?/.exec(this.#text.slice(key.range![1]))![0].length;
    }
    if (isCollection(item) && !item.flow) return this.#end(item.items.at(-1) as Item);
    return this.#text.slice(0, item.range![1]).trimEnd().length;
  }

  #lineStart(at: number): number {
    return this.#text.slice(0, at).lastIndexOf("\n") + 1;
  }

  #lineEnd(at: number): number {
    return this.#text.indexOf("\n", at);
  }

  #indent(at: number): string {
    return " ".repeat(at - this.#lineStart(at));
  }

  #beginsLine(at: number): boolean {
    return this.#text.slice(this.#lineStart(at), at).trim() === "";
  }

  #splice(from: number, to: number, added: string): string {
    return this.#text.slice(0, from) + added + this.#text.slice(to);
  }
}

/** The text after a colon: a space and a value, or lines that each begin with a newline. */
function blockText(value: Plain, levels: number, indent: string): string {
  if (levels <= 0 || typeof value === "string" || Object.keys(value).length === 0) {
    return ` ${flowText(value)}`;
  }
  const lines = Object.entries(value).map(([key, each]) =>
    Array.isArray(value)
      ? `- ${flowText(each)}`
      : `${flowText(key)}:${blockText(each, levels - 1, `${indent}  `)}`,
  );
  return lines.map((line) => `\n${indent}${line}`).join("");
}
