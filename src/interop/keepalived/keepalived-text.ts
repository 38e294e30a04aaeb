import { SERVICES_MAX } from "../import-refusal.ts";
import { BLOCKS, ROOT } from "./keepalived-keywords.ts";
import { type KeepalivedPlace, KeepalivedVariables, repeatedLine } from "./keepalived-variables.ts";

/** A keepalived.conf statement with the statements nested in its braces. */
export interface KeepalivedBlock {
  readonly words: readonly string[];
  readonly file: string;
  readonly line: number;
  readonly inner: readonly KeepalivedBlock[];
}

export interface KeepalivedSource {
  readonly file: string;
  readonly text: string;
  /** The file's directory on its original host. */
  readonly directory: string;
}

export interface KeepalivedText {
  readonly blocks: readonly KeepalivedBlock[];
  /** Fatal errors, as `FILE:LINE: message`. */
  readonly errors: readonly string[];
  /** Hosts that have lines of their own (`@node1 priority 100`): the file is read once for each. */
  readonly hosts: readonly string[];
  /** Assumptions that the operator should review. */
  readonly remarks: readonly string[];
}

/** Resolves an `include` pattern relative to the including file. */
export type ReadIncluded = (pattern: string, from: KeepalivedSource) => readonly KeepalivedSource[];

const INCLUDES_MAX = 100;
const LINES_MAX = 200_000;
/** A service may have an instance and a script beside it. */
const BLOCKS_MAX = 3 * SERVICES_MAX;
const DEPTH_MAX = 50;
/** The maximum depth of variable expansion. */
const VARIABLES_MAX = 10;

/**
 * Reads a configuration as keepalived does on the host of that name: comments, quotes, `@host` lines,
 * `$VARIABLES`, `include` (keepalived.conf(5); lib/parser.c).
 */
export function readKeepalived(
  source: KeepalivedSource,
  place: KeepalivedPlace,
  readIncluded: ReadIncluded,
): KeepalivedText {
  const reader = new Reader(place, readIncluded);
  reader.read(source);
  return reader.end(source.file);
}

interface Open {
  readonly words: readonly string[];
  readonly file: string;
  readonly line: number;
  readonly inner: Open[];
}

interface Origin {
  readonly source: KeepalivedSource;
  readonly line: number;
}

class Reader {
  readonly #host: string;
  readonly #readIncluded: ReadIncluded;
  readonly #variables: KeepalivedVariables;
  readonly #errors: string[] = [];
  readonly #remarks = new Set<string>();
  readonly #hosts = new Set<string>();
  readonly #root: Open = { words: [], file: "", line: 0, inner: [] };
  #path: Open[] = [this.#root];
  #includes = 0;
  #lines = 0;

  constructor(place: KeepalivedPlace, readIncluded: ReadIncluded) {
    this.#host = place.host;
    this.#variables = new KeepalivedVariables(place);
    this.#readIncluded = readIncluded;
  }

  read(source: KeepalivedSource): void {
    const lines = source.text.split(/\r\n|\n|\r/);
    for (let at = 0; at < lines.length && this.#errors.length === 0; at++) {
      const line = at + 1;
      let content = withoutComment(lines[at]!);
      // A trailing backslash continues a variable definition.
      while (
        /^(@\S+\s+)?\$\w+\s*=/.test(content) &&
        content.endsWith("\\") &&
        at + 1 < lines.length
      ) {
        content = `${content.slice(0, -1)}\n${withoutComment(lines[++at]!).trim()}`;
      }
      this.#take(content, { source, line }, 0);
    }
  }

  end(file: string): KeepalivedText {
    const open = this.#path.at(-1)!;
    if (open !== this.#root && this.#errors.length === 0) {
      const unclosed = this.#path.length > 2 ? open : swallowingBlock(open);
      const { words, line, ...place } = unclosed ?? open;
      const problem = `${place.file || file}:${line}: the block "${words.join(" ")}" is never closed`;
      // keepalived accepts a file without its last brace.
      if (unclosed === undefined) this.#remarks.add(`${problem}; check that the file is complete`);
      else this.#errors.push(problem);
    }
    return {
      blocks: this.#root.inner,
      errors: this.#errors,
      hosts: [...this.#hosts].sort(),
      remarks: [...this.#remarks, ...this.#variables.guesses],
    };
  }

  #refuse({ source, line }: Origin, why: string): void {
    this.#errors.push(`${source.file}:${line}: ${why}`);
  }

  /**
   * Processes a line. Expanded variables are processed again, because they may contain definitions,
   * other variables and `@host` lines (keepalived.conf(5), Parameter substitution).
   */
  #take(content: string, origin: Origin, depth: number): void {
    if (this.#errors.length > 0) return;
    if (++this.#lines > LINES_MAX) {
      this.#refuse(origin, `more than ${LINES_MAX} lines`);
      return;
    }
    const own = this.#forThisHost(content);
    const defined = /^\$(\w+)\s*=\s*([\s\S]*)$/.exec(own);
    if (defined !== null) {
      this.#variables.set(defined[1]!, defined[2]!.trim());
      return;
    }
    if (/^~(SEQ|LST)/.test(own) && depth < VARIABLES_MAX) {
      this.#repeat(own, origin, depth);
      return;
    }
    const replaced = this.#variables.replaceIn(own, origin.source.directory);
    if (replaced === own || depth === VARIABLES_MAX || replaced.length > 100_000) {
      this.#line(own, origin);
      return;
    }
    for (const part of replaced.split("\n")) this.#take(part.trim(), origin, depth + 1);
  }

  #repeat(content: string, origin: Origin, depth: number): void {
    // Expand only the sequence's arguments now. The rest is expanded in each iteration.
    const end = content.indexOf(")") + 1;
    const head = this.#variables.replaceIn(content.slice(0, end), origin.source.directory);
    const repeated = repeatedLine(head + content.slice(end));
    if (repeated === undefined) {
      this.#refuse(origin, `${head || content} is not a sequence that keepalived knows`);
      return;
    }
    for (const values of repeated.values) {
      if (this.#errors.length > 0) return;
      repeated.names.forEach((name, at) => {
        this.#variables.set(name, values[at] ?? "");
      });
      this.#take(repeated.rest, origin, depth + 1);
    }
  }

  #forThisHost(content: string): string {
    const conditional = /^@(\^?)([\w.-]+)\s+([\s\S]*)$/.exec(content);
    if (conditional === null) return content;
    const [, not, name = "", rest = ""] = conditional;
    this.#hosts.add(name);
    return (name === this.#host) === (not === "") ? rest : "";
  }

  #line(content: string, origin: Origin): void {
    const { file } = origin.source;
    const template = /\{\{.*?\}\}|\{%.*?%\}/.exec(content)?.[0];
    if (template !== undefined) {
      this.#refuse(origin, `this is a template: put a value in place of ${template} first`);
      return;
    }
    const words = wordsOf(content);
    const [first, second] = words;
    if (/^include[armwb]?$/.test(first?.text ?? "") && second !== undefined) {
      this.#include(second.text, origin);
      return;
    }
    let current: string[] = [];
    const finish = (): void => {
      if (current.length > 0) {
        this.#path.at(-1)!.inner.push({ words: current, file, line: origin.line, inner: [] });
      }
      current = [];
    };
    for (const { text, isBrace } of words) {
      if (!isBrace) current.push(text);
      else if (text === "{") {
        const before = this.#path.at(-1)!.inner;
        // An opening brace may be on its own line.
        if (current.length > 0) finish();
        const opened = before.at(-1);
        if (opened === undefined || this.#path.length > DEPTH_MAX) {
          this.#refuse(origin, "this { opens nothing");
          return;
        }
        this.#path.push(opened);
      } else {
        finish();
        if (this.#path.length === 1) {
          this.#refuse(origin, "this } closes nothing");
          return;
        }
        this.#path.pop();
      }
    }
    finish();
    if (this.#root.inner.length > BLOCKS_MAX)
      this.#refuse(origin, `more than ${BLOCKS_MAX} blocks at the top level`);
  }

  #include(pattern: string, origin: Origin): void {
    if (++this.#includes > INCLUDES_MAX) {
      this.#refuse(origin, `more than ${INCLUDES_MAX} files are included`);
      return;
    }
    const found = this.#readIncluded(pattern, origin.source);
    if (found.length === 0) {
      const missing = `there is no file ${pattern}`;
      // keepalived accepts a wildcard that matches no file.
      if (!/[*?[{]/.test(pattern)) this.#refuse(origin, missing);
      else this.#remarks.add(`include (${origin.source.file}:${origin.line}): ${missing}`);
    }
    for (const source of found) this.read(source);
  }
}

/** Finds the block that lacks its closing brace, by a directive within it that belongs to an outer block. */
function swallowingBlock(
  block: KeepalivedBlock,
  outer: readonly string[] = ROOT.converted,
): KeepalivedBlock | undefined {
  const own = BLOCKS.get(block.words[0] ?? "")?.converted ?? [];
  const isStray = ({ words: [word = ""] }: KeepalivedBlock): boolean =>
    outer.includes(word) && !own.includes(word);
  if (block.inner.some(isStray)) return block;
  return block.inner.map((each) => swallowingBlock(each, [...outer, ...own])).find(Boolean);
}

/**
 * Removes a comment, which begins at any unquoted, unescaped `!` or `#` (lib/parser.c, decomment).
 */
function withoutComment(line: string): string {
  let isQuoted = false;
  for (let i = 0; i < line.length; i++) {
    if (line[i] === "\\") i++;
    else if (line[i] === '"') isQuoted = !isQuoted;
    else if (!isQuoted && (line[i] === "!" || line[i] === "#")) return line.slice(0, i).trim();
  }
  return line.trim();
}

interface Word {
  readonly text: string;
  readonly isBrace: boolean;
}

const WORDS = /"((?:[^"\\]|\\.)*)"?|'([^']*)'|([{}])|((?:\$\{[^{}]*\}|[^\s"{}])+)/g;

/** Splits a line into words. Quoted text is one word, and so is each brace. */
function wordsOf(content: string): Word[] {
  return [...content.matchAll(WORDS)].map(([, double, single, brace, bare]) => {
    const quoted = double?.replace(/\\(["\\])/g, "$1") ?? single;
    const text = quoted ?? brace ?? bare?.replace(/\\([#!])/g, "$1") ?? "";
    return { text, isBrace: brace !== undefined };
  });
}

/** Returns the value of the last occurrence of a setting. */
export function settingOf(inner: readonly KeepalivedBlock[], name: string): string | undefined {
  return inner.findLast(({ words }) => words[0] === name)?.words[1];
}

export function has(inner: readonly KeepalivedBlock[], name: string): boolean {
  return inner.some(({ words }) => words[0] === name);
}

/** Returns the lines inside all blocks with this name. */
export function linesOf(inner: readonly KeepalivedBlock[], name: string): KeepalivedBlock[] {
  return inner.filter(({ words }) => words[0] === name).flatMap((block) => block.inner);
}

/** Reads a directive that may be followed by `on` or `off`; undefined if it is absent. */
export function switchOf(inner: readonly KeepalivedBlock[], name: string): boolean | undefined {
  const place = inner.findLast(({ words }) => words[0] === name);
  return place === undefined ? undefined : !/^(false|off|no)$/i.test(place.words[1] ?? "");
}
