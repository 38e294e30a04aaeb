import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { DefinitionReport } from "./definition-report.ts";
import type { Blame, LookalikeOccurrence } from "./lookalike-characters.ts";
import { SourceText } from "./source-text.ts";
import { readYamlTree } from "./yaml-tree.ts";

/** Limits the work: each kind of character costs another parse of the text. */
const LENGTH_MAX = 256 * 1024;
const KINDS_MAX = 12;

/**
 * Finds the syntax errors that lookalikes cause, which may be many lines further down. An error is
 * attributed to them if it disappears once they are replaced by ASCII. A kind of character is a
 * cause if such an error remains when only that kind is kept.
 */
export function blameCharacters(
  { text }: SourceText,
  diagnostics: readonly Diagnostic[],
  strange: readonly LookalikeOccurrence[],
): Blame {
  const left = complaints(withAsciiEquivalents(text, strange));
  const isDue = (each: Diagnostic) => each.severity === "error" && !left.has(nameOf(each));
  if (!diagnostics.some(isDue)) return { isDue, isCause: () => false };
  const names = [...new Set(strange.map(({ name }) => name))];
  if (text.length > LENGTH_MAX || names.length > KINDS_MAX) return { isDue, isCause: () => true };
  const causes = names.filter((name) => {
    const others = strange.filter((each) => each.name !== name);
    return [...complaints(withAsciiEquivalents(text, others))].some((each) => !left.has(each));
  });
  return { isDue, isCause: ({ name }) => causes.length === 0 || causes.includes(name) };
}

function complaints(text: string): ReadonlySet<string> {
  const report = new DefinitionReport(new SourceText(text));
  readYamlTree(text, report);
  return new Set(report.diagnostics().map(nameOf));
}

function nameOf({ at, message }: Diagnostic): string {
  return `${at?.line} ${message}`;
}

function withAsciiEquivalents(text: string, strange: readonly LookalikeOccurrence[]): string {
  const parts: string[] = [];
  let from = 0;
  for (const { start, character, meant } of strange) {
    parts.push(text.slice(from, start), meant);
    from = start + character.length;
  }
  return parts.join("") + text.slice(from);
}
