import { hasSbdHeader, SharedSlots } from "../../io/storage/shared-slots.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, confirmOrThrow, printJson } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import type { DryRunOptions, YesOptions } from "../common/program-options.ts";

/** `paceline fence wipe-sbd DISK`: frees a former SBD disk for the tie-breaker, and refuses any other. */
export async function wipeSbd(
  context: CliContext,
  disk: string,
  options: YesOptions & DryRunOptions,
): Promise<ExitCode> {
  const failed = (error: Error): never => {
    throw new CliError("WIPE_FAILED", `cannot wipe ${disk}: ${error.message}`);
  };
  if (!(await hasSbdHeader(disk).catch(failed))) {
    const hint = "check the path; a disk is wiped only once, from any one node";
    throw new CliError("NO_SBD_HEADER", `${disk} has no SBD header, and was not changed`, hint);
  }
  if (options.dryRun)
    return showDryRun(context, [`the first megabyte of ${disk} is erased`], { disk });
  const question = `This erases the first megabyte of ${plain(disk)}. A node that still runs sbd may reset itself. Continue?`;
  if (!(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  await SharedSlots.wipeSbd(disk).catch(failed);
  if (context.json) printJson(context, { disk, wiped: true });
  else context.out(`${plain(disk)} is wiped, and can serve as the tie-breaker\n`);
  return EXIT.ok;
}
