/** A line of `pcs config` with its indented child lines. */
export interface PcsLine {
  /** The trimmed text, without a trailing id in parentheses. */
  readonly text: string;
  readonly id?: string;
  readonly offset: number;
  readonly indent: number;
  readonly below: readonly PcsLine[];
}

/** A line such as `Resources: …`, split at its first colon. */
export interface PcsHeading {
  readonly name: string;
  readonly rest: string;
}

interface OpenLine extends PcsLine {
  readonly below: OpenLine[];
}

interface WrittenLine {
  readonly offset: number;
  readonly indent: number;
  readonly content: string;
}

/** Slightly less than the narrowest common terminal, to allow for trimmed spaces. */
const TERMINAL_COLUMNS = 76;

/** Builds a tree of lines from their indentation, skipping comments and empty lines. */
export function readPcsLines(text: string): readonly PcsLine[] {
  const top: OpenLine[] = [];
  const open: OpenLine[] = [];
  for (const { content, offset, indent } of unwrapped(text)) {
    while (open.length > 0 && open.at(-1)!.indent >= indent) open.pop();
    const own = { ...withoutId(content), offset, indent, below: [] };
    (open.at(-1)?.below ?? top).push(own);
    open.push(own);
  }
  return top;
}

/**
 * Joins lines that pcs wrapped for a terminal. Continuations are indented by four spaces
 * (smart_wrap_text in pcs/cli/common/output.py), child lines by two.
 */
function unwrapped(text: string): WrittenLine[] {
  const lines: WrittenLine[] = [];
  let width = 0;
  let start = 0;
  for (const raw of text.split("\n")) {
    const line = raw.replaceAll("\t", "        ").trimEnd();
    const content = line.trimStart();
    const indent = line.length - content.length;
    const offset = start + indent;
    start += raw.length + 1;
    if (content === "" || content.startsWith("#")) continue;
    const last = lines.at(-1);
    const word = /^\S+/.exec(content)?.[0].length ?? 0;
    if (last?.indent === indent - 4 && width + 1 + word > TERMINAL_COLUMNS) {
      lines[lines.length - 1] = { ...last, content: `${last.content} ${content}` };
    } else lines.push({ offset, indent, content });
    width = line.length;
  }
  return lines;
}

/** `… (id: x)`, `… (id:x)`; an operation or a mapping has its id alone in parentheses. */
function withoutId(text: string): { readonly text: string; readonly id?: string } {
  const open = text.lastIndexOf(" (");
  const id = open < 0 ? undefined : /^ \((?:id:\s*)?([\w.-]+)\)$/.exec(text.slice(open))?.[1];
  if (id === undefined || id === "non-symmetrical") return { text };
  return { text: text.slice(0, open).trim(), id };
}

export function headingOf({ text }: PcsLine): PcsHeading | undefined {
  const [, name, rest] = /^([A-Za-z][\w ()-]*?):(?:\s+(.*))?$/.exec(text) ?? [];
  return name === undefined ? undefined : { name, rest: rest ?? "" };
}

/** Names and values of one line. Up to pcs 0.10 quotes within a quoted value have no backslash. */
const PAIR = /([^\s=]+)=("(?:\\.|[^\\])*?"(?=\s|$)|'[^']*'(?=\s|$)|\S*)/y;

/**
 * `name=value` pairs, quoted where they have blanks (format_name_value_list in pcs/common/str_tools.py).
 * Releases that quoted nothing leave words without a name: they belong to the value before.
 */
export function readPcsPairs(text: string): (readonly [name: string, value: string])[] {
  const pairs: [string, string][] = [];
  let at = 0;
  while (at < text.length) {
    if (/\s/.test(text[at]!)) {
      at++;
      continue;
    }
    PAIR.lastIndex = at;
    const pair = PAIR.exec(text);
    if (pair !== null) {
      pairs.push([pair[1]!, unquote(pair[2]!)]);
      at += pair[0].length;
      continue;
    }
    const word = /^\S+/.exec(text.slice(at))![0];
    const last = pairs.at(-1);
    if (last !== undefined) last[1] += ` ${word}`;
    at += word.length;
  }
  return pairs;
}

function unquote(text: string): string {
  if (text.length > 1 && text.startsWith('"') && text.endsWith('"')) {
    return text.slice(1, -1).replaceAll('\\"', '"');
  }
  return text.length > 1 && text.startsWith("'") && text.endsWith("'") ? text.slice(1, -1) : text;
}

/** Returns the pairs in `rest` and in the child lines that are not headings. */
export function pairsBelow(line: PcsLine, rest: string): (readonly [string, string])[] {
  const below = line.below.filter((each) => headingOf(each) === undefined);
  return [rest, ...below.map(({ text }) => text)].flatMap(readPcsPairs);
}

/** Returns the text that follows the heading `name` among the children of a line. */
export function restBelow({ below }: PcsLine, name: string): string | undefined {
  return below.map(headingOf).find((heading) => heading?.name === name)?.rest;
}
