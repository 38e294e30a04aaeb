import { join } from "node:path";
import { didYouMean } from "../../core/suggestion.ts";
import { untilText } from "../../core/time-text.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import {
  type AgentTrace,
  traceAttribute,
  traceFolder,
  traceWords,
  writeTrace,
} from "../../model/cluster/agent-trace.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { plain } from "../../views/format/paint.ts";
import { authorOf, type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import type { OverrideOptions } from "../common/program-options.ts";
import { rowsOf, unknownResource } from "../common/report-names.ts";

export interface TraceOptions extends OverrideOptions {
  readonly operation?: string;
}

/** Long enough to catch a failure that occurs at night. */
const EXPIRES_MS = 24 * 3_600_000;

/** The operations that can be traced. */
const OPERATIONS: readonly string[] = [
  ...["start", "stop", "monitor", "promote", "demote", "notify"],
  ...["migrate_to", "migrate_from", "reload", "reload-agent"],
];

/** `paceline resource trace RESOURCE on|off`: without a restart, on every node. */
export async function traceResource(
  context: CliContext,
  target: string,
  state: string | undefined,
  options: TraceOptions,
): Promise<ExitCode> {
  if (state !== "on" && state !== "off") {
    throw usageError("specify on or off", `paceline resource trace ${target} on`);
  }
  const { operation } = options;
  if (operation !== undefined && !OPERATIONS.includes(operation)) {
    const hint = didYouMean(operation, OPERATIONS) ?? OPERATIONS.join(", ");
    throw usageError(`there is no operation ${operation}`, hint);
  }
  return await withClient(context, async (client) => {
    const status = await currentStatus(client);
    const names = namesOf(status, target);
    const directory = status.traceDirectory;
    const folders =
      directory === undefined ? [] : names.map((name) => join(directory, traceFolder(name)));
    const traces = state === "on" ? names.map((name) => traceOf(context, name, options)) : [];
    if (options.dryRun) {
      const effects = state === "on" ? traces.map(traceWords) : [`${target} is not traced`];
      return showDryRun(context, effects, { resources: names, state, traces });
    }
    for (const trace of traces) await keep(client, trace.resource, writeTrace(trace));
    if (state === "off") for (const name of names) await keep(client, name, undefined);
    if (context.json) {
      printJson(context, { resources: names, state, directories: folders, traces });
      return EXIT.ok;
    }
    for (const trace of traces) {
      const until = untilText(trace.expires, context.now());
      context.out(`${plain(traceWords(trace))} on every node, ${until}; nothing is restarted\n`);
    }
    const place = folders.join(", ");
    if (state === "off") {
      context.out(`no longer traced${place === "" ? "" : `; the files stay in ${place}`}\n`);
      return EXIT.ok;
    }
    context.out(`each run writes a file on the node where it runs: ${place}\n`);
    const removal = `paceline resource trace ${target} off`;
    context.out(`${context.paint("cyan", `→ to undo it: ${removal}`)}\n`);
    return EXIT.ok;
  });
}

/**
 * Resolves a name to resources. A trace remains after its resource is deleted, and must still be
 * removable.
 */
function namesOf(status: StatusReport, target: string): string[] {
  const names = [...new Set(rowsOf(status, target).map(({ resource }) => resource))].sort();
  if (names.length > 0) return names;
  if (status.traces?.some(({ resource }) => resource === target)) return [target];
  throw unknownResource(status, target);
}

function traceOf(
  context: CliContext,
  resource: string,
  { operation, reason, expires = EXPIRES_MS }: TraceOptions,
): AgentTrace {
  return {
    resource,
    ...(operation === undefined ? {} : { operation }),
    author: authorOf(context),
    ...(reason === undefined ? {} : { reason }),
    at: context.now(),
    expires: context.now() + expires,
  };
}

async function keep(
  client: ControlClient,
  resource: string,
  value: string | undefined,
): Promise<void> {
  const action =
    value === undefined ? { action: "delete" as const } : { action: "set" as const, value };
  const name = traceAttribute(resource);
  await client.request({ method: "attribute", scope: "cluster", name, ...action });
}
