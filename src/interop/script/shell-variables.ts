import { ImportRefusal } from "../import-refusal.ts";

export interface Expanded {
  readonly words: readonly string[];
  /** The first part whose value only a shell or a person can supply. */
  readonly unknown: string | undefined;
}

/** The total length of all substituted variables. */
const EXPANSION_MAX = 1024 * 1024;

const ASSIGNMENT = /^(\w+)=(.*)$/s;
const SPECIAL =
  /\\(.)|\$(?:id|id-ref|role)=|\$(\w+)|\$\{(\w+)\}|\$[{(@*]|`|\{\{|<[\w.-]+>?|[“”‘’"']/gs;

/** The variables of a script that have a literal value. */
export class ShellVariables {
  readonly #text: string;
  readonly #values = new Map<string, string>();
  #expanded = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Notes what a command does to variables. Returns true if it only assigns a literal value. */
  update(written: readonly string[], offset: number, isCertain: boolean): boolean {
    const [first = "", ...rest] = written.slice(
      Number(/^(export|readonly|local)$/.test(written[0] ?? "")),
    );
    if (/^(for|select|read|unset)$/.test(first)) for (const name of rest) this.#values.delete(name);
    const [, name, value = ""] = ASSIGNMENT.exec(first) ?? [];
    const { words, unknown } = this.expand([value], offset);
    // Other forms of assignment make a value unknown: `A+=1`, `A=1 B=2`, `declare A=1`.
    const isList = name !== undefined || /^(declare|typeset|let|eval)$/.test(first);
    for (const word of [first, ...(isList ? rest : [])])
      this.#values.delete(/^(\w+)\+?=/.exec(word)?.[1] ?? word);
    const isLiteral = unknown === undefined && !value.startsWith("(") && rest.length === 0;
    if (name === undefined || !isLiteral || !isCertain) return false;
    this.#values.set(name, words.join(" "));
    return true;
  }

  /** Removes quotes and substitutes variables. */
  expand(written: readonly string[], offset: number): Expanded {
    const unknowns: string[] = [];
    const words = written.flatMap((word) =>
      word
        .replace(/'([^']*)'|"((?:\\.|[^"\\])*)"|(?:\\.|[^'"\\])+|./gs, (bare, single, double) => {
          return single ?? this.#substitute(double ?? bare, double !== undefined, offset, unknowns);
        })
        .split("\0"),
    );
    // Quotes protect angle brackets, unless they enclose the whole value. `testregex` matches HTML.
    const placeholders = words.map(
      (word) => /^(?!testregex)(?:[\w-]+=)?(<\w[\w .-]*>)$/.exec(word)?.[1],
    );
    const unknown = unknowns[0] ?? placeholders.find(Boolean);
    return { words: words.filter((word) => word !== ""), unknown };
  }

  /** Substitutes the variables in a line of a here-document, whose quotes are ordinary characters. */
  expandText(line: string, offset: number): { text: string; unknown: string | undefined } {
    const unknowns: string[] = [];
    const parts = line.split('"').map((part) => this.#substitute(part, true, offset, unknowns));
    return { text: parts.join('"'), unknown: unknowns[0] };
  }

  /** Outside quotes, NUL marks the places where words are split. */
  #substitute(text: string, isQuoted: boolean, offset: number, unknowns: string[]): string {
    return text.replace(SPECIAL, (whole, escaped, bare, braced) => {
      if (escaped === "\n") return "";
      if (escaped !== undefined) return isQuoted && !/["\\$`]/.test(escaped) ? whole : escaped;
      // Guides often omit the backslash in crmsh's `$id=`.
      if (whole.endsWith("=") || (isQuoted && /^[“”‘’'<]/.test(whole))) return whole;
      const value = this.#values.get(bare ?? braced);
      if (value === undefined) unknowns.push(whole);
      this.#expanded += value?.length ?? 0;
      if (this.#expanded > EXPANSION_MAX)
        throw ImportRefusal.at(this.#text, offset, "variables expand to more than 1 MiB");
      return (isQuoted ? value : value?.replace(/\s+/g, "\0")) ?? whole;
    });
  }
}
