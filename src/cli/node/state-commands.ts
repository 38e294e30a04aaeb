import { setTimeout as sleep } from "node:timers/promises";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { plain } from "../../views/format/paint.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import type { DryRunOptions, YesOptions } from "../common/program-options.ts";
import { knownNode } from "../common/report-names.ts";

const POLL_MS = 200;
const POLLS = 150;

/** `paceline node acknowledge NODE`. */
export async function acknowledgeState(
  context: CliContext,
  name: string,
  options: DryRunOptions,
): Promise<ExitCode> {
  const node = await nodeNamed(context, name);
  if (options.dryRun) {
    const { warnings } = await withClient(context, currentStatus);
    if (!warnings.some((each) => each.code === "STATE_SET_ASIDE" && each.node === node))
      throw notWaiting(`${node} has no saved state to acknowledge`);
    return showDryRun(context, [`status no longer reports the states that ${node} has set aside`]);
  }
  const result = await withClient(context, (client) =>
    client.request({ method: "acknowledge-state", node, author: authorOf(context) }),
  );
  if (context.json) printJson(context, result);
  else
    context.out(
      `acknowledged; the files stay on ${plain(result.node)} in ${plain(result.directories.join(", "))}\n`,
    );
  return EXIT.ok;
}

/** `paceline node choose-state NODE`. */
export async function chooseState(
  context: CliContext,
  name: string,
  options: YesOptions & DryRunOptions,
): Promise<ExitCode> {
  const node = await nodeNamed(context, name);
  if (options.dryRun) {
    const report = await withClient(context, (client) => client.request({ method: "status" }));
    if (!hasConflict(report)) throw notWaiting(`no node contradicts the state of ${report.node}`);
    return showDryRun(context, [
      `the cluster continues with the definition, overrides and databases of ${node}`,
      "the other side's settings are saved, but writes that only its databases have are lost",
    ]);
  }
  const question = `The cluster will continue with the definition, overrides and databases of ${node}. The other side's settings are saved, but writes that only its databases have are lost. Continue?`;
  if (!(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  await withClient(context, async (client) => {
    await client.request({ method: "choose-state", node, author: authorOf(context) });
    await untilAgreed(client, node);
  });
  if (context.json) printJson(context, { node });
  else
    context.out(`the cluster continues with the state of ${plain(node)}; see: paceline status\n`);
  return EXIT.ok;
}

/** The daemon's refusal of a command that would have nothing to resolve, for its dry run. */
export function notWaiting(message: string): CliError {
  return new CliError("NOT_WAITING", message, "see `paceline status`");
}

function hasConflict({ warnings }: StatusReport): boolean {
  return warnings.some(({ code }) => code === "STATE_CONFLICT" || code === "STATE_NOT_ACCEPTED");
}

function nodeNamed(context: CliContext, name: string): Promise<string> {
  return withClient(context, async (client) =>
    knownNode(await client.request({ method: "status" }), name),
  );
}

async function untilAgreed(client: ControlClient, node: string): Promise<void> {
  for (let poll = 0; poll < POLLS; poll++) {
    await sleep(POLL_MS);
    const report = await client.request({ method: "status" });
    if (report.dc !== null && !hasConflict(report)) return;
  }
  throw new CliError(
    "TIMED_OUT",
    `the nodes have not accepted the state of ${node}`,
    "see `paceline status`",
  );
}
