import { setTimeout as sleep } from "node:timers/promises";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { ResourceReport } from "../../model/reports/status-report.ts";
import { authorOf, type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import { waitMs } from "../common/program-options.ts";
import { knownNode, knownRows } from "../common/report-names.ts";
import { verifyNoFailures } from "../common/resource-verdicts.ts";
import { settleAndVerify } from "../common/settle.ts";
import type { PlaceOptions } from "./resource-command.ts";

const POLL_MS = 100;
const POLLS = 150;

/** `paceline resource confirm-stopped RESOURCE`: ends the block of a configuration that has never run. */
export async function confirmStopped(
  context: CliContext,
  target: string,
  options: PlaceOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const status = await currentStatus(client);
    const only = options.node === undefined ? undefined : knownNode(status, options.node);
    const rows = knownRows(status, target);
    const ids = blocksIn(rows).flatMap(({ id, node }) => ((only ?? node) === node ? id : []));
    if (ids.length === 0) {
      throw new CliError(
        "NOT_BLOCKED",
        `${target} is not waiting for a confirmation${only === undefined ? "" : ` on ${only}`}`,
        rows.find(({ blocked }) => blocked)?.blocked?.command ?? "see `paceline status`",
      );
    }
    if (options.dryRun) {
      const nodes = blocksIn(rows).flatMap(({ id, node }) => (ids.includes(id) ? node : []));
      const effect = `${target} counts as stopped on ${[...new Set(nodes)].join(", ")}, and may start again`;
      return showDryRun(context, [effect]);
    }
    const author = authorOf(context);
    const { confirmed } = await client.request({ method: "confirm-stopped", ids, author });
    await untilEnded(client, ids);
    for (const { resource, node } of context.json ? [] : confirmed)
      context.out(`${resource} counts as stopped on ${node}, and is no longer blocked there\n`);
    const timeoutMs = waitMs(options);
    if (timeoutMs !== undefined)
      await settleAndVerify(context, client, timeoutMs, verifyNoFailures(target));
    if (context.json) printJson(context, { confirmed, settled: timeoutMs !== undefined });
    return EXIT.ok;
  });
}

function blocksIn(rows: readonly ResourceReport[]): { id: string; node: string }[] {
  return rows.flatMap(({ blocked }) =>
    blocked?.why?.code === "NEVER_RAN" ? blocked.why.blocks : [],
  );
}

async function untilEnded(client: ControlClient, ids: readonly string[]): Promise<void> {
  for (let poll = 0; poll < POLLS; poll++) {
    const { resources } = await client.request({ method: "status" });
    if (!blocksIn(resources).some(({ id }) => ids.includes(id))) return;
    await sleep(POLL_MS);
  }
  const hint = "see `paceline status`, and repeat the command";
  throw new CliError("TIMED_OUT", "the confirmation has not taken effect", hint);
}
