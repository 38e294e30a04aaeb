import { matchAt } from "../script/shell-line.ts";

/** A word of a crm command, without its quotes. */
export interface CrmWord {
  readonly text: string;
  readonly offset: number;
}

/** One command, on one line or on several that are joined by a backslash. */
export interface CrmLine {
  readonly words: readonly CrmWord[];
  /** The offset of its end in the source text. */
  readonly end: number;
}

/** Keywords that begin a command (`parser_for` in crmsh/parse.py). */
const COMMANDS =
  /^(node|primitive|group|clone|ms|master|rsc_template|bundle|location|coll?ocation|order|rsc_ticket|property|rsc_defaults|op_defaults|fencing[-_]topology|tag|alert|user|role|acl_target|acl_group|monitor|xml|modgroup|commit|delete|rename|erase|set|edit|load|show|verify|configure|resource|cib|cd|up|end|quit|exit|crm|pcs|sudo)$/i;

/** Keywords that can only continue a command. */
const PARTS =
  /^(params|meta|utilization|operations|op|op_params|op_meta|rule|attributes|network|storage|docker|podman|rkt|to|select)$/i;

/**
 * Reads one command. Quoting follows the shell (crmsh uses Python's shlex). A continuation line is
 * recognized even if a web page or mail has lost the backslash.
 */
export function readCrmLine(text: string, start: number): CrmLine {
  const words: CrmWord[] = [];
  let isFresh = true;
  let at = start;
  while (at < text.length) {
    at += matchAt(/[^\S\n]*/y, text, at).length;
    const char = text[at];
    if (char === undefined) break;
    const join = matchAt(/\\[ \t\r]*(\n|$)/y, text, at);
    if (join !== "" || char === "\n") {
      if (join === "" && (words.length === 0 || !continuesCommand(text, at + 1))) break;
      at += join.length || 1;
      isFresh = true;
    } else if (char === "#" && isFresh) at += matchAt(/[^\n]*/y, text, at).length;
    else {
      const word = readWord(text, at);
      words.push({ text: word.text, offset: at });
      at = word.end;
      isFresh = false;
    }
  }
  return { words, end: at };
}

function continuesCommand(text: string, at: number): boolean {
  const [line = ""] = text.slice(at, at + 200).split("\n");
  const [, indent = "", first = ""] = /^([ \t]*)([^\s\\]*)/.exec(line) ?? [];
  // At the level `resource`, `meta` and `utilization` are commands.
  if (/^\s*\w+\s+[^\s=]+\s+(set|delete|show)\s/.test(line)) return false;
  if (first === "" || /^(#|crm\()/.test(first)) return false;
  return PARTS.test(first) || (indent !== "" && !COMMANDS.test(first));
}

/** Reads up to the next unquoted space. An unclosed quote is an ordinary character. */
export function readWord(
  text: string,
  start: number,
): { readonly text: string; readonly end: number } {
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
