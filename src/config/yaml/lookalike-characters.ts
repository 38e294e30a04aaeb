import { type LookAlike, lookAlike, nameCharacter } from "../../core/look-alikes.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { inOrder } from "./definition-report.ts";
import { SourceText } from "./source-text.ts";
import type { YamlValue } from "./yaml-tree.ts";

/**
 * Word processors, chats and web pages replace spaces, quotes, dashes and colons by others that look
 * alike. YAML takes these as letters, so the text means something else. They are named, never taken
 * as what was meant: every node, of whatever release, must read the same in the same text.
 */

/** `wrong`: can't be meant. `doubtful`: hardly. `explains`: fine, unless something is wrong there. */
type Grade = "wrong" | "doubtful" | "explains";

export interface LookalikeOccurrence extends LookAlike {
  readonly character: string;
  readonly start: number;
  readonly grade: Grade;
  /** Part of a key, indentation included: what follows would be misread, too. */
  readonly inKey: boolean;
}

/** Nearly all texts have none, and are not looked at closely. */
const NOT_ASCII = /[^\0-\x7f]/gu;

/** Far more than anybody mends by hand: a broken file must not fill the memory. */
const FOUND_MAX = 10_000;

/** Where a character stands: the text of its scalar, and its place in that. */
interface Surroundings {
  readonly text: string;
  readonly at: number;
  readonly character: string;
  /** Nothing in the text has a letter or sign of its own beyond ASCII. */
  readonly isAscii: boolean;
  /** The text is a path, an address, a word or a command line, not a sentence. */
  readonly isTechnical: boolean;
  readonly firstQuote: number;
}

/** What holds the text: a key, a value without quotes or with them, or prose. */
type Holder = "key" | "plain" | "quoted" | "prose";

/** Finds them in keys and values; in the bare text where it is no YAML. Comments may hold anything. */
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

/** Those of one key or value, which begins at `start`. */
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

/** What is wrong, or doubtful, with the attributes of a CIB: only warnings, as Pacemaker takes them. */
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

/** Undefined where it is what it looks like: a letter of a word in its own script. */
function gradeOf(kind: LookAlike, where: Surroundings, holder: Holder): Grade | undefined {
  if (kind.kind === "letter") {
    const word = wordAround(where);
    if (!isAsciiBut(word)) return undefined;
    // A word of nothing but such letters may be one of its own language.
    if (!/[a-z]/i.test(word)) return "explains";
  }
  if (holder === "prose") return "explains";
  if (holder === "key") return kind.kind === "sign" ? "explains" : "wrong";
  const grade = gradeInValue(kind, where);
  if (holder === "plain" || grade === "explains") return grade;
  // Between quotes stands what is meant, but for what nobody sees.
  const isPlainText = kind.kind === "quote" || !where.isTechnical;
  return isPlainText && kind.kind !== "invisible" && kind.kind !== "letter"
    ? "explains"
    : "doubtful";
}

/** In a value, which may be prose as well. */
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

/** The letters and digits without a gap around a character. */
function wordAround({ text, at }: Surroundings): string {
  const before = /[\p{L}\p{N}]*$/u.exec(text.slice(Math.max(0, at - 64), at))?.[0] ?? "";
  return before + (/^[\p{L}\p{N}]*/u.exec(text.slice(at, at + 64))?.[0] ?? "");
}

/** Nothing in it has a letter or sign of its own beyond ASCII. */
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

/** What was wrong with a text because of its characters, and which of them are the cause. */
export interface Blame {
  readonly isDue: (diagnostic: Diagnostic) => boolean;
  readonly isCause: (character: LookalikeOccurrence) => boolean;
}

/**
 * Names each character once, at its first place. What is wrong with the lines that hold one is due to
 * it, so the message there names only the character; `blame` adds the cause where the parser knows it.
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

/** As YAML takes it between double quotes, where everybody can see it. */
function escaped(character: string): string {
  const code = character.codePointAt(0)!.toString(16);
  const written = code.length > 4 ? `U${code.padStart(8, "0")}` : `u${code.padStart(4, "0")}`;
  return `"\\${written}" in double quotes`;
}
