import { clockText } from "../../core/time-text.ts";
import type { RecoveryReport, RecoveryRequest } from "../../model/reports/recovery-report.ts";
import { plain } from "../../views/format/paint.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import type { YesOptions } from "../common/program-options.ts";

/** Longer than the daemon's own limits. */
const TIMEOUT_MS = 60_000;

export interface RecoverOptions extends YesOptions {
  readonly dryRun?: boolean;
}

/** `paceline cluster recover [NODE...]`: shows the consequences and asks for confirmation first. */
export async function recoverCluster(
  context: CliContext,
  names: readonly string[],
  options: RecoverOptions,
): Promise<ExitCode> {
  const preview = await ask(context, { off: names, dryRun: true });
  if (options.dryRun === true) {
    if (context.json) printJson(context, preview);
    else for (const line of consequences(context, preview)) context.out(`${plain(line)}\n`);
    return EXIT.ok;
  }
  for (const line of consequences(context, preview)) context.err(`${plain(line)}\n`);
  const question = `Have you verified that ${plain(preview.off.join(", "))} cannot run? Otherwise resources will run twice and data may be lost.`;
  if (!(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  // A node that has been lost since the question is not confirmed, and the daemon refuses.
  const report = await ask(context, { off: preview.off });
  if (context.json) printJson(context, report);
  else {
    const { survivors, stateOf } = report;
    const line = `the cluster continues on ${survivors.join(", ")} with the state of ${stateOf}`;
    context.out(`${plain(line)}; see: paceline status\n`);
  }
  return EXIT.ok;
}

async function ask(
  context: CliContext,
  fields: Pick<RecoveryRequest, "off" | "dryRun">,
): Promise<RecoveryReport> {
  const request = { method: "recover-cluster", author: authorOf(context), ...fields } as const;
  return await withClient(context, (client) => client.request(request, { timeoutMs: TIMEOUT_MS }));
}

function consequences(context: CliContext, report: RecoveryReport): string[] {
  const { survivors, stateOf, definition, overrides, records } = report;
  const off = report.off.join(", ");
  const version =
    definition === null
      ? "none"
      : `${definition.version}, by ${definition.author} at ${clockText(definition.at, context.now())}`;
  return [
    `The cluster will continue on ${survivors.join(", ")}, without ${off}.`,
    `The newest surviving state is that of ${stateOf}:`,
    `  definition: ${version}`,
    `  overrides: ${overrides.join(", ") || "none"}`,
    "warning: Later changes to the definition, overrides and tickets are not in force, so a resource that was stopped may start.",
    ...(records.length === 0
      ? []
      : [
          `warning: The records of ${records.join(", ")} may be outdated, and confirmed writes may be missing. Promotion needs: paceline resource choose-data RESOURCE NODE --accept-loss`,
        ]),
    `warning: Boot ${off} only with a connection to ${survivors.join(", ")}, and one at a time. In isolation, they cannot learn of the recovery, and may run the resources too.`,
  ];
}
