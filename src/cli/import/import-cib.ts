import type { CliContext } from "../common/cli-context.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { readUsableCib } from "../simulate/simulate-input.ts";
import { reportNotices } from "./import-losses.ts";
import { type ImportOptions, writeImported } from "./imported-cluster.ts";

export interface ImportCibOptions extends ImportOptions {
  readonly devicesAsResources?: boolean;
}

/**
 * `paceline import cib FILE`: converts a Pacemaker CIB. `notes` are added to the header comment.
 */
export async function importCibCommand(
  context: CliContext,
  file: string,
  options: ImportCibOptions,
  notes: readonly string[] = [],
): Promise<ExitCode> {
  const cib = readUsableCib(file);
  const losses = reportNotices(context, file, cib.diagnostics);
  const isUnchanged = options.devicesAsResources === true;
  const source = { ...cib, file, origin: "a Pacemaker CIB", isUnchanged, notes, losses };
  return writeImported(context, source, options);
}
