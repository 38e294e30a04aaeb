import type { DrillOutcome } from "../../model/definition/drill-result.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { authorOf, type CliContext, withClient } from "../common/cli-context.ts";
import { shownError } from "../common/cli-error.ts";

/** Keeps what came of a drill in the timeline. An earlier release has no place for it. */
export async function recordDrill(
  context: CliContext,
  name: string,
  outcome: DrillOutcome,
  detail: string,
  changes: readonly SummaryRow[] = [],
): Promise<void> {
  const moved = changes.flatMap(({ resource }) => resource?.replace(/:\d+$/, "") ?? []);
  const result = { name, outcome, resources: [...new Set(moved)] };
  const author = authorOf(context);
  try {
    await withClient(context, (client) =>
      client.request({ method: "drill", action: "record", result, detail, author }),
    );
  } catch (error) {
    context.err(`the result is missing in the timeline: ${shownError(error).message}\n`);
  }
}
