import type { Millis } from "../../core/units.ts";
import { availabilityReport, WHOLE_TIMELINE } from "../../monitoring/availability.ts";
import { availabilityPage } from "../../views/reports/availability-page.ts";
import { availabilityView } from "../../views/reports/availability-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

export interface ReportOptions {
  /** Milliseconds. */
  readonly since?: Millis;
  readonly html?: boolean;
  readonly bundle?: string;
}

const SINCE_MS: Millis = 30 * 86_400_000;

/** `paceline report`. */
export async function reportCommand(
  context: CliContext,
  { since = SINCE_MS, html = false, bundle }: ReportOptions,
): Promise<ExitCode> {
  if (html && context.json) throw usageError("choose one of --html and --json");
  if (bundle !== undefined) {
    if (html) throw usageError("choose one of --html and --bundle");
    return await (await import("./report-bundle.ts")).bundleCommand(context, bundle, since);
  }
  const report = await withClient(context, async (client) => {
    const status = await client.request({ method: "status" });
    const timeline = await client.request({ method: "timeline", limit: WHOLE_TIMELINE });
    return availabilityReport(status, timeline, status.at - since);
  });
  if (context.json) printJson(context, report);
  else if (html) context.out(availabilityPage(report));
  else context.out(availabilityView(report, context.paint));
  return EXIT.ok;
}
