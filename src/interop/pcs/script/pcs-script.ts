import type { CibBuilder } from "../../cib/cib-builder.ts";
import { DEFINITIONS_MAX, ImportRefusal } from "../../import-refusal.ts";

/** A pcs command of a script or guide, split into words. Nothing is ever executed. */
export interface ScriptCommand {
  /** The words after `pcs`. */
  readonly words: readonly string[];
  readonly offset: number;
  /** The first part whose value only a shell or a person can supply. */
  readonly unknown: string | undefined;
  /** The command is inside a condition, a loop or a function. */
  readonly isConditional: boolean;
}

type Notes = Pick<CibBuilder, "note" | "lose">;

/** The total length of all substituted variables. */
const EXPANSION_MAX = 1024 * 1024;

/** `[root@node1 ~]# `, `root@node1:~# `, `node1:~ # `, `$ ` and the like. A lone `#` is ambiguous. */
const PROMPT =
  /(?:\[[^\]\n]{1,80}\] ?(?:[#$]|(?=pcs ))|\w[\w@.:~/-]{0,80} {0,8}[#$>](?= ?(?:sudo|pcs) )|\w{1,32}@[\w.-]{1,64}:(?= )|[$%>](?= )) */y;
const PCS_START = /(?:sudo +)?(?:\/\S*\/)?pcs /y;
const ASSIGNMENT = /^(\w+)=(.*)$/s;
const CHANGE =
  /\bpcs\b.{0,80}\b(create|add|set|update|meta|defaults|order|location|clone|master|promotable|setup|delete|remove|disable)\b|\b(?<!via )(crm_attribute|crm_resource|cibadmin|crm +configure) /is;
const WORD =
  /(?:\\[^\n]|\\\n(?=[^\s>])|"(?:\\.|[^"\\]){0,4000}"|'[^']{0,4000}'|\$\([^)\n]{0,400}\)|`[^`\n]{0,400}`|\{\{[^}\n]{0,200}\}\}|>&|[^\s;&|\\])+/sy;
const SPACE = /(?:[^\S\n]|\\[^\S\n]*\n(?:[ \t]*>(?! ?[/>]))?)*/y;
const OPERATOR = /[;&|\\]+/y;

const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', amp: "&" };

/** Converts the HTML code blocks of a guide to plain text. Line numbers are preserved. */
export function withoutMarkup(text: string): string {
  return text.replace(/<pre\b[^<>\n]*>(.*?)(?:<\/pre>|$)/gs, (_, block: string) =>
    block.replace(
      /<\/?(?:code|b|strong|em|i|span)(?: [^<>\n]*)?>|&(lt|gt|quot|amp);/g,
      (_, name) => ENTITIES[name] ?? "",
    ),
  );
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}

/**
 * Finds the pcs commands in a shell script, a terminal session or a guide. `# pcs` is a root prompt
 * if no other line changes the cluster, and otherwise a comment.
 */
export function readPcsScript(text: string, notes: Notes): ScriptCommand[] {
  const trimmed = text.replace(/\\([ \t]+)\n/g, "$1\\\n");
  const plain = new ScriptReader(trimmed, false, { note() {}, lose() {} }).read();
  const isScript =
    text.startsWith("#!") || plain.some(({ words }) => CHANGE.test(`pcs ${words.join(" ")}`));
  return new ScriptReader(trimmed, !isScript, notes).read();
}

class ScriptReader {
  readonly #text: string;
  readonly #isHashPrompt: boolean;
  readonly #notes: Notes;
  readonly #commands: ScriptCommand[] = [];
  /** Variables that have a literal value. */
  readonly #variables = new Map<string, string>();
  #depth = 0;
  #expanded = 0;

  constructor(text: string, isHashPrompt: boolean, notes: Notes) {
    this.#text = text;
    this.#isHashPrompt = isHashPrompt;
    this.#notes = notes;
  }

  read(): ScriptCommand[] {
    for (let at = 0; at < this.#text.length; ) at = this.#line(at) + 1;
    return this.#commands;
  }

  /** Reads one line with its continuations, and returns the offset of its end. */
  #line(start: number): number {
    const text = this.#text;
    let at = start + matchAt(/[ \t]*/y, text, start).length;
    at += matchAt(PROMPT, text, at).length;
    const hash = matchAt(/# */y, text, at).length;
    if (this.#isHashPrompt && matchAt(PCS_START, text, at + hash) !== "") at += hash;
    const line = matchAt(/.*/y, text, at);
    // Only the quotes of a pcs command may span lines, since prose contains apostrophes.
    const isPcs = matchAt(PCS_START, text, at) !== "";
    const source = isPcs || line.endsWith("\\") ? text : text.slice(0, at + line.length);
    let words: string[] = [];
    let isAlternative = false;
    for (;;) {
      at += matchAt(SPACE, source, at).length;
      const word = source[at] === "#" ? "" : matchAt(WORD, source, at);
      at += word.length;
      if (word !== "") {
        words.push(word);
        continue;
      }
      this.#command(words, start, isAlternative);
      const operator = matchAt(OPERATOR, source, at);
      if (operator === "") break;
      at += operator.length;
      isAlternative = operator === "||" || (operator === "&&" && !words.includes("pcs"));
      words = [];
    }
    const comment = matchAt(/.*/y, text, at);
    if (/^# *(sudo +)?pcs /.test(comment) && CHANGE.test(comment)) {
      this.#notes.note(at, "a pcs command is left out: it is a comment");
    }
    return at + comment.length;
  }

  #command(written: readonly string[], offset: number, isAlternative: boolean): void {
    const [first = "", second = ""] = written;
    if (/^(then|do)$/.test(first) || written.some((word) => /(^|\(\))\{$/.test(word)))
      this.#depth++;
    else if (first === "case" && written[2] === "in") this.#depth++;
    else if (/^(fi|elif|done|esac|\})$/.test(first)) this.#depth = Math.max(0, this.#depth - 1);
    if (/^(for|read|unset)$/.test(first)) for (const name of written) this.#variables.delete(name);
    const isConditional = this.#depth > 0 || isAlternative;
    const at = written.findIndex(
      (word) => !/^(sudo|-E|then|else|do|if|!|time|export|readonly|local)$/.test(word),
    );
    const [program = "", ...rest] = written.slice(at);
    const [, name, value = ""] = ASSIGNMENT.exec(program) ?? [];
    // Other forms of assignment make a value unknown: `A+=1`, `A=1 B=2`, `declare A=1`.
    const isList = name !== undefined || /^(declare|typeset|let|eval)$/.test(program);
    for (const word of isList ? rest : [program]) {
      this.#variables.delete(/^(\w+)\+?=/.exec(word)?.[1] ?? "");
    }
    if (name !== undefined) {
      const { words, unknown } = this.#expand([value], offset);
      const isLiteral = unknown === undefined && !value.startsWith("(") && rest.length === 0;
      if (isLiteral && !isConditional) this.#variables.set(name, words.join(" "));
      else this.#variables.delete(name);
    }
    const [path = "", ...options] = this.#expand([program], offset).words;
    if (/^(\/\S*\/)?pcs$/.test(path)) {
      // Skips redirections and CIB files, whose names need not be literal.
      const own = rest.filter(
        (word, i) => !/^(\d?>|-f$)/.test(word) && !/^(\d?>+|-f)$/.test(rest[i - 1] ?? ""),
      );
      const { words, unknown } = this.#expand(own, offset);
      this.#commands.push({ words: [...options, ...words], unknown, offset, isConditional });
      if (this.#commands.length > DEFINITIONS_MAX)
        throw ImportRefusal.at(this.#text, offset, `more than ${DEFINITIONS_MAX} commands`);
    } else if (second !== "" && CHANGE.test(written.join(" "))) {
      this.#notes.lose(offset, "this line is left out: it is not a literal pcs command");
    } else if (
      /^(op|meta|--group|--clone)$/.test(first) ||
      (/^([\w-]+=|--|(clone|promotable|then|with|set|rule)$)/.test(first) && this.#follows(offset))
    ) {
      this.#notes.lose(
        offset,
        "this line is left out: if it continues a command, end the previous line with \\",
      );
    }
  }

  /** Returns true if the previous line belongs to a pcs command. */
  #follows(offset: number): boolean {
    const last = this.#commands.at(-1);
    return last !== undefined && !/[^\\]\n./s.test(this.#text.slice(last.offset, offset));
  }

  /** Removes quotes and substitutes variables. NUL marks the places where words are split. */
  #expand(written: readonly string[], offset: number): Pick<ScriptCommand, "words" | "unknown"> {
    let unknown: string | undefined;
    const substitute = (text: string, isQuoted: boolean) =>
      text.replace(
        /\\(.)|\$(\w+)|\$\{(\w+)\}|\$[{(@*]|`|\{\{|<[\w.-]+>?|[“”‘’"']/gs,
        (whole, escaped, bare, braced) => {
          if (escaped === "\n") return "";
          if (escaped !== undefined) return isQuoted && !/["\\$`]/.test(escaped) ? whole : escaped;
          if (isQuoted && /^[“”‘’'<]/.test(whole)) return whole;
          const value = this.#variables.get(bare ?? braced);
          if (value === undefined) unknown ??= whole;
          this.#expanded += value?.length ?? 0;
          if (this.#expanded > EXPANSION_MAX)
            throw ImportRefusal.at(this.#text, offset, "variables expand to more than 1 MiB");
          return (isQuoted ? value : value?.replace(/\s+/g, "\0")) ?? whole;
        },
      );
    const words = written.flatMap((word) =>
      word
        .replace(/'([^']*)'|"((?:\\.|[^"\\])*)"|(?:\\.|[^'"\\])+|./gs, (bare, single, double) => {
          return single ?? substitute(double ?? bare, double !== undefined);
        })
        .split("\0"),
    );
    // Quotes protect angle brackets, unless they enclose the whole value. `testregex` matches HTML.
    for (const word of words)
      unknown ??= /^(?!testregex)(?:[\w-]+=)?(<\w[\w .-]*>)$/.exec(word)?.[1];
    return { words: words.filter((word) => word !== ""), unknown };
  }
}
