import type { Command } from "commander";
import { sitesOf } from "../../model/definition/node-sites.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { resourceNames } from "../common/report-names.ts";
import { bashCompletion } from "./completion-script.ts";

/** `paceline completion bash`. */
export function completionCommand(
  context: CliContext,
  program: Command,
  shell: string,
): Promise<ExitCode> {
  if (shell !== "bash") {
    throw usageError(`there is no completion for ${shell}`, "paceline completion bash");
  }
  context.out(bashCompletion(program));
  return Promise.resolve(EXIT.ok);
}

function namesOf(report: StatusReport, kind: string): readonly string[] {
  if (kind === "nodes") return report.nodes.map((node) => node.name);
  if (kind === "sites") return sitesOf(report.nodes);
  if (kind !== "servers") return resourceNames(report);
  const servers = (report.services ?? []).flatMap((each) => each.servers);
  return [...new Set(servers.map(({ name }) => name))];
}

/**
 * Prints one name per line. Prints nothing without a daemon, because pressing Tab must not show an
 * error.
 */
export async function completeNames(context: CliContext, kind: string): Promise<ExitCode> {
  try {
    const report = await withClient(context, (client) =>
      client.request({ method: "status" }, { timeoutMs: 1_000 }),
    );
    const names = namesOf(report, kind);
    for (const name of names) context.out(`${name}\n`);
  } catch {
    // Nothing to offer.
  }
  return EXIT.ok;
}
