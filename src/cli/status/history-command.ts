import { timelineView } from "../../views/reports/timeline-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** `paceline history`. */
export async function historyCommand(
  context: CliContext,
  limit: number | undefined,
): Promise<ExitCode> {
  const bound = limit === undefined ? {} : { limit };
  const entries = await withClient(context, (client) =>
    client.request({ method: "timeline", ...bound }),
  );
  if (context.json) printJson(context, entries);
  else context.out(timelineView(entries, context.now(), context.paint));
  return EXIT.ok;
}
