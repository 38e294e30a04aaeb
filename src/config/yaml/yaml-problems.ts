import type { YAMLError } from "yaml";
import { maskValue } from "../../model/definition/secret-mask.ts";
import type { DefinitionReport } from "./definition-report.ts";
import type { Span } from "./source-text.ts";
import { OPEN_BRACKET_HINT } from "./text-checks.ts";

/** The message and hint for each error code of the YAML parser. */
const PROBLEMS: Readonly<Record<string, readonly [message: string, hint: string]>> = {
  TAB_AS_INDENT: ["a tab is used for indentation", "indent with spaces: YAML does not allow tabs"],
  BAD_INDENT: [
    "a bracket is not closed, or the indentation is wrong",
    "check the brackets and quotes above it, too",
  ],
  BAD_SCALAR_START: ["a value must not begin with this character", "put the value in quotes"],
  BLOCK_AS_IMPLICIT_KEY: [
    "a second `key: value` where a value is expected",
    "indent all lines of a block alike; a value that contains `: ` needs quotes",
  ],
  MULTILINE_IMPLICIT_KEY: [
    "a line without `key: value`",
    "is a colon missing, or the space after it?",
  ],
  BLOCK_IN_FLOW: ["a second `key: value` without a comma before it", "put a comma between the two"],
  MISSING_CHAR: ["something is missing here", "a bracket, a brace or a colon?"],
  UNEXPECTED_TOKEN: ["this does not belong here", "check the indentation and the quotes before it"],
  MULTIPLE_DOCS: ["a second document begins here", "a definition is one document: remove the ---"],
  BAD_ALIAS: ["this is not the name of an anchor", "a value that begins with & or * needs quotes"],
  TAG_RESOLVE_FAILED: ["YAML tags have no meaning in a definition", "remove the !tag, or quote it"],
  RESOURCE_EXHAUSTION: ["the nesting is too deep to be read as YAML", OPEN_BRACKET_HINT],
  KEY_OVER_1024_CHARS: ["this key is longer than 1024 characters", OPEN_BRACKET_HINT],
};

/** Drops the errors after the first tab indentation, which misplaces all following lines. */
export function withoutFollowUpErrors(text: string, problems: readonly YAMLError[]): YAMLError[] {
  const first = problems.findIndex((each) => indentingTab(text, each) !== undefined);
  return first < 0 ? [...problems] : problems.slice(0, first + 1);
}

/** Returns the offset of an indenting tab in the lines that an error spans. */
function indentingTab(text: string, { pos }: YAMLError): number | undefined {
  const start = lineStart(text, pos[0]);
  const found = /^[ ]*\t/m.exec(text.slice(start, pos[1]));
  return found === null ? undefined : start + found.index + found[0].length - 1;
}

/** Converts an error of the YAML parser to a diagnostic. */
export function reportYamlProblem(
  report: DefinitionReport,
  text: string,
  problem: YAMLError,
): void {
  const fence = /^\s*```.*$/m.exec(text);
  if (fence !== null) {
    const span = { start: fence.index, end: fence.index + fence[0].length };
    const hint = "remove the lines that begin with ```";
    report.error("YAML_FENCE", span, "a line of Markdown, not of the definition", hint);
    return;
  }
  const tab = indentingTab(text, problem);
  if (tab !== undefined) {
    const others = text.slice(tab).match(/^[ ]*\t[ \t]*[^\s#]/gm)?.length ?? 0;
    const more = others < 2 ? "" : `, and in ${others - 1} more ${others === 2 ? "line" : "lines"}`;
    const [message, hint] = PROBLEMS["TAB_AS_INDENT"]!;
    report.error("YAML_TAB_AS_INDENT", { start: tab, end: tab + 1 }, message + more, hint);
    return;
  }
  const start = isOpenQuote(problem) ? openQuote(text) : problem.pos[0];
  const span: Span = { start, end: Math.max(problem.pos[1], start + 1) };
  const words = missingSpace(text, problem) ?? describe(problem);
  report.error(`YAML_${problem.code}`, span, words.message, words.hint);
}

interface Words {
  readonly message: string;
  readonly hint: string;
}

/** Recognizes `-item` and `name:value`, which the parser reads as plain scalars. */
function missingSpace(text: string, { code, pos }: YAMLError): Words | undefined {
  if (!/^(MISSING_CHAR|MULTILINE_IMPLICIT_KEY|BLOCK_AS_IMPLICIT_KEY)$/.test(code)) return undefined;
  const start = lineStart(text, pos[0]);
  const line = text.slice(start).split("\n", 1)[0] ?? "";
  const [, item] = /^\s*-([^\s-].{0,60})/.exec(line) ?? [];
  if (item !== undefined) {
    return { message: "a line without a space after its -", hint: `write - ${item}` };
  }
  const [, key, value = ""] = /^\s*([\w.-]+):([^\s:].{0,60})$/.exec(line.trimEnd()) ?? [];
  if (key === undefined) return undefined;
  return {
    message: "a line without a space after its colon",
    hint: `write ${key}: ${maskValue(key, value)}`,
  };
}

function describe(problem: YAMLError): Words {
  if (isOpenQuote(problem)) {
    return { message: "a quote is opened and not closed", hint: "close it on the same line" };
  }
  const [message, hint] = PROBLEMS[problem.code] ?? [
    firstLine(problem.message),
    "check the indentation, the brackets and the quotes here and above",
  ];
  return { message, hint };
}

function isOpenQuote(problem: YAMLError): boolean {
  return problem.code === "MISSING_CHAR" && /quote/.test(problem.message);
}

/**
 * Estimates where an unclosed quote begins: the last quote on the first line with an odd number of
 * them. The parser reports only the end of the file.
 */
function openQuote(text: string): number {
  for (const line of text.matchAll(/^.*$/gm)) {
    for (const quote of [/(?<!\\)"/g, /'/g]) {
      const found = [...line[0].replace(/(^|\s)#.*$/, "").matchAll(quote)];
      if (found.length % 2 === 1) return line.index + found.at(-1)!.index;
    }
  }
  return text.length;
}

function lineStart(text: string, offset: number): number {
  return text.lastIndexOf("\n", offset - 1) + 1;
}

function firstLine(message: string): string {
  const line = message.split("\n")[0] ?? message;
  return line.charAt(0).toLowerCase() + line.slice(1);
}
