import { ImportRefusal } from "../import-refusal.ts";
import { matchAt } from "./shell-line.ts";
import type { ShellVariables } from "./shell-variables.ts";

/** A line of a here-document with its continuations, as the command receives it. */
export interface InputLine {
  readonly text: string;
  readonly offset: number;
  readonly unknown: string | undefined;
}

/** A terminal puts `> ` before each line. */
const LAST_LINE = /^[ \t]*(?:> )?([\w.!-]+)[ \t]*$/gm;
const LINES_MAX = 200_000;
const LINE = /(?:\\\n|.)*/y;

/** Reads the here-documents of a script. */
export class HereDocuments {
  readonly #text: string;
  readonly #variables: ShellVariables;
  /** The last offset of each line that could be a delimiter. */
  readonly #delimiters: ReadonlyMap<string, number>;
  #count = 0;

  constructor(text: string, variables: ShellVariables) {
    this.#text = text;
    this.#variables = variables;
    this.#delimiters = new Map([...text.matchAll(LAST_LINE)].map((each) => [each[1]!, each.index]));
  }

  /** Reads the document that follows the line that ends at `after`. Returns undefined if it has no end. */
  read(delimiter: string, after: number): { lines: InputLine[]; end: number } | undefined {
    const name = delimiter.replace(/["'\\]/g, "");
    if ((this.#delimiters.get(name) ?? -1) < after) return undefined;
    const lines: InputLine[] = [];
    let end = after;
    while (end < this.#text.length) {
      const offset = end + 1;
      if (++this.#count > LINES_MAX)
        throw ImportRefusal.at(
          this.#text,
          offset,
          `more than ${LINES_MAX} lines in here-documents`,
        );
      const written = matchAt(LINE, this.#text, offset);
      end = offset + written.length;
      const text = written.replace(/^> /gm, "").replace(/\\?\\\n/g, "");
      if (text.trim() === name) break;
      const isLiteral = name !== delimiter;
      lines.push({
        offset,
        ...(isLiteral ? { text, unknown: undefined } : this.#variables.expandText(text, offset)),
      });
    }
    return { lines, end };
  }
}
