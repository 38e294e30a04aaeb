/** A word of a crm command, without its quotes. */
export interface CrmWord {
  readonly text: string;
  readonly offset: number;
}

/** One command, on one line or on several that are joined by a backslash. */
export interface CrmLine {
  readonly words: readonly CrmWord[];
  /** The offsets of the command in the source text. */
  readonly start: number;
  readonly end: number;
}

/** Keywords that begin a command (`parser_for` in crmsh/parse.py). */
const COMMANDS =
  /^(node|primitive|group|clone|ms|master|rsc_template|bundle|location|coll?ocation|order|rsc_ticket|property|rsc_defaults|op_defaults|fencing[-_]topology|tag|alert|user|role|acl_target|acl_group|monitor|xml|modgroup|commit)$/i;

/** Keywords that can only continue a command. */
const PARTS =
  /^(params|meta|utilization|operations|op|op_params|op_meta|rule|attributes|network|storage|docker|podman|rkt|to|select)$/i;

/**
 * Splits the output of `crm configure show` into commands. Quoting follows the shell (crmsh uses
 * Python's shlex). A continuation line is recognized even if a web page or mail has lost the
 * backslash.
 */
export function readCrmLines(text: string): CrmLine[] {
  const lines: CrmLine[] = [];
  let words: CrmWord[] = [];
  const finish = (end: number) => {
    const [first] = words;
    if (first !== undefined) lines.push({ words, start: first.offset, end });
    words = [];
  };
  let isFresh = true;
  let at = 0;
  while (at < text.length) {
    const blank = /[^\S\n]*/y;
    blank.lastIndex = at;
    at += blank.exec(text)![0].length;
    const char = text[at];
    if (char === undefined) break;
    const joined = /\\[ \t\r]*(\n|$)/y;
    joined.lastIndex = at;
    const join = joined.exec(text);
    if (join !== null) {
      at += join[0].length;
      isFresh = true;
    } else if (char === "\n") {
      at++;
      isFresh = true;
      if (!continuesCommand(text, at)) finish(at - 1);
    } else if (char === "#" && isFresh) {
      while (at < text.length && text[at] !== "\n") at++;
    } else {
      const word = readWord(text, at);
      words.push({ text: word.text, offset: at });
      at = word.end;
      isFresh = false;
    }
  }
  finish(text.length);
  return lines;
}

function continuesCommand(text: string, at: number): boolean {
  const [, indent = "", first = ""] = /^([ \t]*)([^\s\\]*)/.exec(text.slice(at, at + 200)) ?? [];
  if (first === "" || /^(#|crm\()/.test(first)) return false;
  return PARTS.test(first) || (indent !== "" && !COMMANDS.test(first));
}

/** Reads up to the next unquoted space. An unclosed quote is an ordinary character. */
function readWord(text: string, start: number): { readonly text: string; readonly end: number } {
  let word = "";
  let at = start;
  while (at < text.length && !/\s/.test(text[at]!)) {
    const char = text[at]!;
    const close = char === '"' || char === "'" ? closing(text, at) : -1;
    if (close > at) {
      const inner = text.slice(at + 1, close);
      word += char === '"' ? inner.replace(/\\(["\\])/g, "$1") : inner;
      at = close + 1;
    } else if (char === "\\" && /\S/.test(text[at + 1] ?? "")) {
      word += text[at + 1];
      at += 2;
    } else {
      word += char;
      at++;
    }
  }
  return { text: word, end: at };
}

function closing(text: string, open: number): number {
  const quote = text[open];
  for (let at = open + 1; at < text.length; at++) {
    if (text[at] === quote) return at;
    if (text[at] === "\\" && quote === '"') at++;
  }
  return -1;
}
