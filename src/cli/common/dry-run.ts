import type { SummaryRow } from "../../model/reports/plan.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { type Paint, plain } from "../../views/format/paint.ts";
import { type CliContext, printJson } from "./cli-context.ts";
import { EXIT, type ExitCode } from "./cli-exit-codes.ts";

/** The JSON output of a dry run. `changes` is absent if the planner is not involved. */
export interface DryRunResult {
  readonly changes?: readonly SummaryRow[];
  readonly [field: string]: unknown;
}

/** Ends a command that was given `--dry-run`. `effects` say what would be true after it. */
export function showDryRun(
  context: CliContext,
  effects: readonly string[],
  result: DryRunResult = {},
): ExitCode {
  if (context.json) {
    printJson(context, { dryRun: true, effects, ...result });
    return EXIT.ok;
  }
  context.out("Dry run: nothing was changed. After this command:\n");
  for (const effect of effects) context.out(`- ${plain(effect)}\n`);
  if (result.changes?.length === 0) context.out("Nothing would move, start or stop.\n");
  else showChanges(context.out, context.paint, result.changes ?? []);
  return EXIT.ok;
}

export function showChanges(
  print: (text: string) => void,
  paint: Paint,
  changes: readonly SummaryRow[],
): void {
  for (const line of changesView(changes, paint)) print(`${line}\n`);
}
