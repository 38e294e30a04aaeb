/* A loss is a resource, constraint, group member or scheduler that the input has and the definition lacks. */
import { countText } from "../../core/count-text.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { CliContext } from "../common/cli-context.ts";
import { reportDiagnostics } from "../simulate/cib-diagnostics.ts";

const SHOWN_MAX = 50;

/** Pacemaker ignores such an element too, or the constraint with such a pattern. */
function isLoss({ code }: Diagnostic): boolean {
  return /^CIB_(UNKNOWN_ELEMENT|ONE_TOO_MANY|BAD_PATTERN)$/.test(code);
}

/** Prints the diagnostics of a CIB, except for its losses, which it returns. */
export function reportNotices(
  context: CliContext,
  file: string,
  diagnostics: readonly Diagnostic[],
): string[] {
  reportDiagnostics(
    context,
    file,
    diagnostics.filter((each) => !isLoss(each)),
  );
  return diagnostics
    .filter(isLoss)
    .map(
      ({ at, message, hint }) =>
        `${at ? `line ${at.line}: ` : ""}${message}${hint ? ` (${hint})` : ""}`,
    );
}

/** Returns false if the import must fail. */
export function reportLosses(
  context: CliContext,
  found: readonly string[],
  isStrict: boolean,
): boolean {
  const losses = [...new Set(found)];
  for (const each of losses.slice(0, SHOWN_MAX))
    context.err(`${context.paint("yellow", "loss:")} ${each}\n`);
  if (losses.length > SHOWN_MAX) context.err(`loss: and ${losses.length - SHOWN_MAX} more\n`);
  if (losses.length === 0 || !isStrict) return true;
  context.err(
    `error: the import left out ${countText(losses.length, "part")} of the configuration (--strict)\n` +
      "→ correct the input, or add what is missing to the definition\n",
  );
  return false;
}
