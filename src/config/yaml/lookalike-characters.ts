import { type LookAlike, lookAlike, nameCharacter } from "../../core/look-alikes.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { inOrder } from "./definition-report.ts";
import { SourceText } from "./source-text.ts";
import type { YamlValue } from "./yaml-tree.ts";

/**
 * Word processors, chat tools and web pages replace spaces, quotes, dashes and colons with
 * lookalikes, which YAML treats as ordinary letters. These are reported but never corrected,
 * because all releases must read a text identically.
 */

/**
 * `wrong` is an error and `doubtful` a warning. `explains` is reported only as the cause of another
 * error.
 */
type Grade = "wrong" | "doubtful" | "explains";

export interface LookalikeOccurrence extends LookAlike {
  readonly character: string;
  readonly start: number;
  readonly grade: Grade;
  /**
   * True in a key or its indentation, where the character also corrupts the following structure.
   */
  readonly inKey: boolean;
}

/** Most texts are pure ASCII and skip the search. */
const NOT_ASCII = /[^\0-\x7f]/gu;

/** Bounds the memory used for a broken file. */
const FOUND_MAX = 10_000;

/** A character with its enclosing scalar and its offset in that scalar. */
interface Surroundings {
  readonly text: string;
  readonly at: number;
  readonly character: string;
  /** True if every non-ASCII character of the text is a lookalike. */
  readonly isAscii: boolean;
  /** The text is a path, an address, a word or a command line, not a sentence. */
  readonly isTechnical: boolean;
  readonly firstQuote: number;
}

/** The context of a text: a key, an unquoted value, a quoted value, or prose. */
type Holder = "key" | "plain" | "quoted" | "prose";

/**
 * Finds lookalikes in keys and values, or in the raw text if it is not valid YAML. Comments are
 * skipped.
 */
export function findLookalikes(text: string, tree: YamlValue | undefined): LookalikeOccurrence[] {
  if (text.search(NOT_ASCII) < 0) return [];
  const found = new Map<number, LookalikeOccurrence>();
  const look = (start: number, part: string, holder: Holder) => {
    if (found.size >= FOUND_MAX) return;
    for (const each of lookalikesIn(part, start, holder)) found.set(each.start, each);
  };
  if (tree === undefined) {
    for (const { 0: line, index } of text.matchAll(/^.*$/gm)) {
      look(index, line.replace(/(^|[ \t])#.*$/, ""), "prose");
    }
  } else {
    visit(tree, false);
  }
  return [...found.values()].sort((a, b) => a.start - b.start);

  function visit(value: YamlValue, isProse: boolean): void {
    if (value.kind === "list") for (const item of value.items) visit(item, isProse);
    if (value.kind === "map") {
      for (const { key, keySpan, value: inner } of value.entries) {
        look(keySpan.start, text.slice(keySpan.start, keySpan.end), "key");
        visit(inner, key === "description");
      }
    }
    if (value.kind !== "scalar" || value.isNull) return;
    const { start, end } = value.span;
    const quote = /["']/.exec(text[start] ?? "") ? 1 : 0;
    const isText = isProse || /[|>]/.test(text[start] ?? "");
    const holder = isText ? "prose" : quote === 1 ? "quoted" : "plain";
    look(start + quote, text.slice(start + quote, end - quote), holder);
  }
}

/** Finds the lookalikes in one key or value, which begins at the offset `start`. */
function lookalikesIn(part: string, start: number, holder: Holder): LookalikeOccurrence[] {
  const found: LookalikeOccurrence[] = [];
  const about = aboutText(part);
  for (const { 0: character, index: at } of part.matchAll(NOT_ASCII)) {
    const kind = found.length < FOUND_MAX ? lookAlike(character) : undefined;
    const grade = kind && gradeOf(kind, { ...about, at, character }, holder);
    if (kind === undefined || grade === undefined) continue;
    const inKey = holder === "key" && grade === "wrong";
    found.push({ ...kind, character, start: start + at, grade, inKey });
  }
  return found;
}

/**
 * Reports lookalikes in the attributes of a CIB. They are warnings, because Pacemaker accepts them.
 */
export function checkXmlCharacters(text: string, file: string): Diagnostic[] {
  if (text.search(NOT_ASCII) < 0) return [];
  const found: LookalikeOccurrence[] = [];
  for (const { 0: whole, 1: name, 2: value = "", index } of text.matchAll(
    /([\w:.-]+)="([^"<]*)"/g,
  )) {
    const start = index + whole.length - value.length - 1;
    if (name !== "description" && found.length < FOUND_MAX)
      found.push(...lookalikesIn(value, start, "plain"));
  }
  return reportLookalikes([], found, new SourceText(text, file), true).map((each) => ({
    ...each,
    hint: "Pacemaker takes it as it is written, and so does paceline",
  }));
}

/** Returns undefined for a letter that belongs to a word in its own script. */
function gradeOf(kind: LookAlike, where: Surroundings, holder: Holder): Grade | undefined {
  if (kind.kind === "letter") {
    const word = wordAround(where);
    if (!isAsciiBut(word)) return undefined;
    // A word without ASCII letters may be a real word in another language.
    if (!/[a-z]/i.test(word)) return "explains";
  }
  if (holder === "prose") return "explains";
  if (holder === "key") return kind.kind === "sign" ? "explains" : "wrong";
  const grade = gradeInValue(kind, where);
  if (holder === "plain" || grade === "explains") return grade;
  // Quoted text is usually deliberate, unless the difference is invisible.
  const isPlainText = kind.kind === "quote" || !where.isTechnical;
  return isPlainText && kind.kind !== "invisible" && kind.kind !== "letter"
    ? "explains"
    : "doubtful";
}

/** Grades a character in a value, allowing for values that are prose. */
function gradeInValue({ kind }: LookAlike, where: Surroundings): Grade {
  const { text, at, character, isAscii, isTechnical, firstQuote } = where;
  const isFirst = at === 0;
  const isLast = at === text.length - character.length;
  switch (kind) {
    case "space":
      if (isFirst || isLast) return "wrong";
      return isAscii ? "doubtful" : "explains";
    case "invisible":
      return /^[\0-\x7f]*$/.test(text[at - 1] ?? "") ? "wrong" : "explains";
    case "quote":
      if (firstQuote === 0) return "wrong";
      // A sentence may end with a quotation.
      return (isLast && firstQuote === at) || isTechnical ? "doubtful" : "explains";
    case "wide":
      return isAscii ? "wrong" : "explains";
    case "dash":
      if (isTechnical) return "doubtful";
      return /^$|[\s=]/.test(text[at - 1] ?? "") && /\w/.test(text[at + 1] ?? "")
        ? "doubtful"
        : "explains";
    case "symbol":
      return isTechnical ? "doubtful" : "explains";
    case "letter":
      return "doubtful";
    case "sign":
      return "explains";
  }
}

/** Returns the run of letters and digits that contains the character. */
function wordAround({ text, at }: Surroundings): string {
  const before = /[\p{L}\p{N}]*$/u.exec(text.slice(Math.max(0, at - 64), at))?.[0] ?? "";
  return before + (/^[\p{L}\p{N}]*/u.exec(text.slice(at, at + 64))?.[0] ?? "");
}

/** Returns true if every non-ASCII character of the text is a lookalike. */
function isAsciiBut(text: string): boolean {
  return [...text.matchAll(NOT_ASCII)].every(([each]) => lookAlike(each) !== undefined);
}

function aboutText(text: string): Omit<Surroundings, "at" | "character"> {
  const isAscii = isAsciiBut(text);
  const isTechnical = isAscii && (!/\s/.test(text.trim()) || /^[./~$]|^[^\s=]+=|:\/\//.test(text));
  const others = [...text.matchAll(NOT_ASCII)];
  const first = others.find(([each]) => lookAlike(each)?.kind === "quote");
  return { text, isAscii, isTechnical, firstQuote: first?.index ?? -1 };
}

/** Identifies the diagnostics that lookalikes caused, and the characters responsible. */
export interface Blame {
  readonly isDue: (diagnostic: Diagnostic) => boolean;
  readonly isCause: (character: LookalikeOccurrence) => boolean;
}

/**
 * Reports each kind of lookalike once, at its first position, in place of the errors that it
 * caused. Without `blame`, every error on the same line is attributed to it.
 */
export function reportLookalikes(
  diagnostics: readonly Diagnostic[],
  strange: readonly LookalikeOccurrence[],
  source: SourceText,
  inForce: boolean,
  blame?: Blame,
): Diagnostic[] {
  if (strange.length === 0) return [...diagnostics];
  const { isDue, isCause } = blame ?? blameLines(diagnostics, strange, source);
  const groups = new Map<string, LookalikeOccurrence[]>();
  for (const each of strange) {
    const isError = isCause(each) || (each.grade === "wrong" && !inForce);
    if (!isError && each.grade === "explains") continue;
    const key = `${isError ? "error" : "warning"} ${each.name}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [each]);
    else group.push(each);
  }
  const named = [...groups].map(([key, group]) =>
    describe(group, source, key.startsWith("error") ? "error" : "warning"),
  );
  return inOrder([...named, ...diagnostics.filter((each) => !isDue(each))]);
}

function blameLines(
  diagnostics: readonly Diagnostic[],
  strange: readonly LookalikeOccurrence[],
  source: SourceText,
): Blame {
  const lineOf = ({ start }: LookalikeOccurrence) => source.locate({ start, end: start + 1 }).line;
  const lines = new Set(strange.map(lineOf));
  const isDue = ({ severity, at }: Diagnostic) =>
    severity === "error" && at !== undefined && lines.has(at.line);
  const blamed = new Set(diagnostics.filter(isDue).map(({ at }) => at?.line));
  return { isDue, isCause: (each) => blamed.has(lineOf(each)) };
}

function describe(
  group: readonly LookalikeOccurrence[],
  source: SourceText,
  severity: Diagnostic["severity"],
): Diagnostic {
  const { character, start, kind, meant } = group[0]!;
  const isVisible = kind !== "space" && kind !== "invisible";
  const shown = nameCharacter(group[0]!, character);
  const wanted = meant === "" ? "" : ` where ${meant === " " ? "a space" : meant} belongs`;
  const others = group.length - 1;
  const more = others === 0 ? "" : `, and in ${others} more ${others === 1 ? "place" : "places"}`;
  const bytes = [...Buffer.from(character)].map((byte) => `\\x${byte.toString(16)}`).join("");
  const everywhere = `sed -i 's/${bytes}/${meant}/g' ${source.file ?? "FILE"}`;
  const mend = isVisible ? `type ${meant} in its place` : `to replace all of them: ${everywhere}`;
  return {
    code: "STRANGE_CHARACTER",
    severity,
    message: `${shown}${wanted}${more}`,
    at: source.locate({ start, end: start + character.length }),
    hint: severity === "error" ? mend : `${mend}; if it is intended, write ${escaped(character)}`,
  };
}

/** Returns the character as a visible YAML escape. */
function escaped(character: string): string {
  const code = character.codePointAt(0)!.toString(16);
  const written = code.length > 4 ? `U${code.padStart(8, "0")}` : `u${code.padStart(4, "0")}`;
  return `"\\${written}" in double quotes`;
}
