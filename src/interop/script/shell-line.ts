/** A simple command as written, with the operators around it. */
export interface WrittenCommand {
  readonly words: readonly string[];
  readonly before: string;
  readonly after: string;
}

/** Where a command reads and writes. */
export interface Redirected {
  /** The words without the redirections. */
  readonly words: readonly string[];
  /** The word after `<<`, with its quotes. */
  readonly delimiter?: string;
  /** The word after `<` or `<<<`. */
  readonly source?: string;
  /** The file that standard output replaces or extends. */
  readonly target?: string;
}

const WORD =
  /(?:\\[^\n]|\\\n(?=[^\s>])|"(?:\\.|[^"\\]){0,4000}"|'[^']{0,4000}'|\$\([^)\n]{0,400}\)|`[^`\n]{0,400}`|\{\{[^}\n]{0,200}\}\}|>&|[^\s;&|\\])+/sy;
const SPACE = /(?:[^\S\n]|\\[^\S\n]*\n(?:[ \t]*>(?! ?[/>]))?)*/y;
const OPERATOR = /[;&|\\]+/y;

export function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}

/** Splits a line with its continuations into commands. `end` is the offset of its comment or its end. */
export function splitLine(
  text: string,
  start: number,
  operator: string,
): { commands: WrittenCommand[]; end: number } {
  const commands: WrittenCommand[] = [];
  let words: string[] = [];
  let before = operator;
  for (let at = start; ;) {
    at += matchAt(SPACE, text, at).length;
    const word = text[at] === "#" ? "" : matchAt(WORD, text, at);
    at += word.length;
    if (word !== "") {
      words.push(word);
      continue;
    }
    const after = matchAt(OPERATOR, text, at);
    commands.push({ words, before, after });
    if (after === "") return { commands, end: at };
    at += after.length;
    [words, before] = [[], after];
  }
}

/** A `<` that begins a `<placeholder>` or XML is not a redirection. */
const REDIRECTION = /^(\d?>>?|<<<|<<-?|<(?=$|[^<>]*[./$][^<>]*$))(.*)$/s;

export function readRedirections(written: readonly string[]): Redirected {
  const all = written.flatMap(
    (word) => /^([a-z][\w=.-]*)(<<.*|>>?\/.*)$/is.exec(word)?.slice(1) ?? word,
  );
  const words: string[] = [];
  const found: { delimiter?: string; source?: string; target?: string } = {};
  for (let at = 0; at < all.length; at++) {
    const word = all[at]!;
    const [, operator, glued] = REDIRECTION.exec(word) ?? [];
    if (operator === undefined) {
      words.push(word);
      continue;
    }
    const operand = glued || (all[++at] ?? "");
    if (/^<<-?$/.test(operator)) found.delimiter = operand;
    else if (operator.startsWith("<")) found.source = operand;
    else if (/^1?>/.test(operator) && !/^(&|\/dev\/)/.test(operand)) found.target = operand;
  }
  return { words, ...found };
}
