import { blockedText } from "../../health/resource-problems.ts";
import { stoppedText } from "../../health/stopped-problems.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { authorOf, type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import { waitMs } from "../common/program-options.ts";
import { knownNode, knownRows } from "../common/report-names.ts";
import { verifyStarted } from "../common/resource-verdicts.ts";
import { settle } from "../common/settle.ts";
import type { PlaceOptions } from "./resource-command.ts";

/** `paceline resource fail RESOURCE`: recovers a healthy resource as if it had failed. */
export async function failResource(
  context: CliContext,
  target: string,
  options: PlaceOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const status = await currentStatus(client);
    const only = options.node === undefined ? undefined : knownNode(status, options.node);
    const { resource, node } = theInstance(status, target, only);
    const effect = `${resource} counts as failed on ${node}: the cluster recovers it as after a failed monitor`;
    if (options.dryRun) return showDryRun(context, [effect], { resource, node });
    const why = options.reason === undefined ? {} : { reason: options.reason };
    const author = authorOf(context);
    const result = await client.request({ method: "fail", resource, node, author, ...why });
    if (!context.json) {
      context.out(`${effect}\n`);
      const help = `to see the result: paceline history; to clear the failure: paceline resource cleanup ${resource}`;
      context.out(`${context.paint("cyan", `→ ${help}`)}\n`);
    }
    const timeoutMs = waitMs(options);
    if (timeoutMs !== undefined) {
      // An injected failure does not recur, so there is no need to wait for stability.
      const verdict = verifyStarted(resource)(await settle(client, timeoutMs));
      if (verdict instanceof CliError) throw verdict;
      if (!context.json) context.out(`${context.paint("green", "settled")}: ${verdict}\n`);
    }
    if (context.json) printJson(context, { ...result, settled: timeoutMs !== undefined });
    return EXIT.ok;
  });
}

/** Selects the one running instance to fail. Throws if the cluster would not recover it. */
function theInstance(
  status: StatusReport,
  target: string,
  only: string | undefined,
): { readonly resource: string; readonly node: string } {
  const rows = knownRows(status, target);
  const active = rows.flatMap((row) =>
    row.nodes.filter((node) => only === undefined || node === only).map((node) => ({ row, node })),
  );
  const [first, second] = active;
  if (first === undefined) throw notActive(rows, target, only);
  const { row, node } = first;
  if (second !== undefined) {
    const names = [...new Set(active.map((each) => each.row.resource))];
    const isOne = names.length === 1;
    const nodes = [...new Set(active.map((each) => each.node))].join(", ");
    throw new CliError(
      "SEVERAL",
      isOne ? `${target} runs on ${nodes}` : `${target} consists of ${names.join(", ")}`,
      isOne ? `choose one: --node ${node}` : `name one of them: paceline resource fail ${names[0]}`,
    );
  }
  if (row.blocked !== null) {
    throw new CliError(
      "BLOCKED",
      `${row.id} is blocked and would not be recovered (${blockedText(row)})`,
      row.blocked.command ?? `paceline explain ${row.id}`,
    );
  }
  if (!row.managed) {
    const why = `${row.id} is unmanaged: the cluster would not recover it`;
    throw new CliError("UNMANAGED", why, `paceline explain ${row.id} shows why`);
  }
  return { resource: row.id, node };
}

function notActive(
  rows: readonly ResourceReport[],
  target: string,
  node: string | undefined,
): CliError {
  const elsewhere = [...new Set(rows.flatMap((row) => row.nodes))].sort();
  if (node !== undefined && elsewhere.length > 0) {
    const message = `${target} does not run on ${node} but on ${elsewhere.join(", ")}`;
    return new CliError("NOT_ACTIVE", message, `paceline resource fail ${target}`);
  }
  const reason = rows.map((row) => blockedText(row) ?? stoppedText(row)).find((each) => each);
  const why = reason === undefined ? "" : ` (${reason})`;
  const message = `${target} does not run, so it cannot fail${why}`;
  return new CliError("NOT_ACTIVE", message, `paceline explain ${target}`);
}
