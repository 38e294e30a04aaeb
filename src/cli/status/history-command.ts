import { retain } from "../../model/reports/timeline-retention.ts";
import { WHOLE_TIMELINE } from "../../monitoring/availability.ts";
import { timelineView } from "../../views/reports/timeline-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

const SHOWN = 100;

/** `paceline history`. By default it leaves out the older repetitions of a flapping resource. */
export async function historyCommand(
  context: CliContext,
  limit: number | undefined,
): Promise<ExitCode> {
  const isDigest = limit === undefined && !context.json;
  const entries = await withClient(context, (client) =>
    client.request({ method: "timeline", limit: isDigest ? WHOLE_TIMELINE : (limit ?? SHOWN) }),
  );
  if (context.json) {
    printJson(context, entries);
    return EXIT.ok;
  }
  const shown = isDigest ? [...retain(entries, SHOWN).values()] : entries;
  context.out(timelineView(shown, context.now(), context.paint));
  if (shown.length < entries.length) {
    context.out(
      `${shown.length} of ${entries.length} entries; to see all: paceline history -n ${entries.length}\n`,
    );
  }
  return EXIT.ok;
}
