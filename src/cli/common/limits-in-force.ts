import { loadDefinition } from "../../config/load-definition.ts";
import { DefinedLimits } from "../../controller/forecast/defined-limits.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { CliError } from "./cli-error.ts";

/** Reads the definition in force. This module loads the planner, so import it only when it is needed. */
export async function limitsInForce(
  client: ControlClient,
  report: StatusReport,
): Promise<DefinedLimits> {
  const { text } = await client.request({ method: "config-show" });
  const { definition } = loadDefinition(text, { inForce: true });
  if (definition !== undefined)
    return new DefinedLimits(definition, report, Intl.DateTimeFormat().resolvedOptions().timeZone);
  const hint = "run this command on a node with the newest release";
  throw new CliError("NO_DEFINITION", "this release cannot read the definition in force", hint);
}
