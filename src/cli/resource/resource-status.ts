import { findProblems, isHealthy } from "../../health/problems.ts";
import { resourceLines } from "../../views/status/resource-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { knownRows } from "../common/report-names.ts";

/** `paceline resource status [RESOURCE]`: one section of `paceline status`. */
export async function resourceStatus(
  context: CliContext,
  id: string | undefined,
): Promise<ExitCode> {
  const report = await withClient(context, (client) => client.request({ method: "status" }));
  const resources = id === undefined ? report.resources : knownRows(report, id);
  if (context.json) printJson(context, resources);
  else
    context.out(
      `${resourceLines({ ...report, resources }, context.paint).join("\n") || "there are no resources"}\n`,
    );
  if (!isHealthy(findProblems(report))) context.err("something is wrong; see: paceline status\n");
  return EXIT.ok;
}
