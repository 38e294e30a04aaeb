import { explainView } from "../../views/explain/explain-view.ts";
import { findService, serviceExplanation } from "../../views/explain/service-explanation.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { knownNode, rowsOf, unknownResource } from "../common/report-names.ts";
import { printExplanation } from "../simulate/simulate-cib.ts";
import type { SourceOptions } from "../simulate/simulated-source.ts";
import { isSimulated, simulateSource } from "../simulate/simulated-source.ts";

export type ExplainOptions = SourceOptions;

/** `paceline explain RESOURCE [NODE]`, for the current state or a simulated one. */
export async function explainCommand(
  context: CliContext,
  resource: string,
  node: string | undefined,
  options: ExplainOptions,
): Promise<ExitCode> {
  if (!isSimulated(options)) return await explainLive(context, resource, node);
  const simulation = await simulateSource(context, options, true);
  printExplanation(context, simulation, resource, node);
  return EXIT.ok;
}

async function explainLive(
  context: CliContext,
  resource: string,
  node: string | undefined,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const status = await client.request({ method: "status" });
    const only = node === undefined ? {} : { node: knownNode(status, node) };
    const isResource = rowsOf(status, resource).length > 0;
    const service = isResource ? undefined : findService(status, resource);
    const report = await client
      .request({ method: "explain", resource: service?.resource ?? resource, ...only })
      .catch((error: unknown) => {
        const isUnknown = (error as { code?: unknown }).code === "UNKNOWN_RESOURCE";
        throw isUnknown ? unknownResource(status, resource) : error;
      });
    const meant = new Set(report.placements.map((each) => each.resource));
    const rows = status.resources.filter(({ id }) => meant.has(id));
    if (context.json) {
      printJson(context, service === undefined ? report : { ...report, service });
      return EXIT.ok;
    }
    const lines = service ? serviceExplanation(service, status, context.paint) : [];
    for (const line of lines) context.out(`${line}\n`);
    context.out(explainView({ report, status, rows, node }, context.paint));
    return EXIT.ok;
  });
}
