import { outageWords } from "../../health/expected-outcome.ts";
import { isMember } from "../../health/redundancy.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { planChange, warn } from "../common/change-plan.ts";
import { type CliContext, confirm, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showChanges, showDryRun } from "../common/dry-run.ts";
import { quorumWithout } from "../common/expected-quorum.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { limitsInForce } from "../common/limits-in-force.ts";
import { overrideFor } from "../common/override-change.ts";
import { waitMs } from "../common/program-options.ts";
import { settleAndVerify } from "../common/settle.ts";
import type { ApplyOptions } from "../config/carry-out.ts";
import { hasSystemd, systemctl } from "../setup/service-manager.ts";

/** `paceline cluster stop|start` without `--all`. */
export async function controlService(
  context: CliContext,
  verb: "stop" | "start",
  options: ApplyOptions,
): Promise<ExitCode> {
  const command = `systemctl ${verb} paceline`;
  if (context.runDir !== "/run/paceline" || !hasSystemd()) {
    const message = `without --all, this means only the local node: ${command}, which does not control this daemon`;
    throw usageError(message, `for the resources of all nodes: paceline cluster ${verb} --all`);
  }
  const service = verb === "stop" ? "stopped" : "started";
  const result = `paceline is ${service} on this node`;
  const ended = verb === "stop" ? await reviewStop(context, options, result) : undefined;
  if (ended !== undefined) return ended;
  if (options.dryRun === true) return showDryRun(context, [result]);
  if (!(await systemctl(verb, "paceline"))) {
    const hint = "it needs root; for other causes, see: journalctl -u paceline";
    throw new CliError("SERVICE_FAILED", `${command} failed`, hint);
  }
  if (!context.json) context.out(`${result}\n`);
  const timeoutMs = verb === "start" ? waitMs(options) : undefined;
  if (timeoutMs !== undefined) {
    const verify = verifyHealthy("everything that should run is running");
    await withClient(context, (client) => settleAndVerify(context, client, timeoutMs, verify));
  }
  if (context.json) printJson(context, { service });
  return EXIT.ok;
}

/** Prints a dry run, or the plan and a question on a terminal. Returns the exit code if the command ends here. */
export async function reviewStop(
  context: CliContext,
  { yes, dryRun }: ApplyOptions,
  result: string,
): Promise<ExitCode | undefined> {
  if (dryRun !== true && (yes === true || !context.interactive)) return undefined;
  // A daemon that does not answer must still be stoppable.
  const { changes, harms } = await withClient(context, (client) =>
    planLeave(context, client),
  ).catch((): Leave => ({ harms: ["the effects are unknown, because the cluster gave no plan"] }));
  for (const harm of harms) warn(context, harm);
  if (dryRun === true) return showDryRun(context, [result], changes && { changes });
  showChanges(context.err, context.paint, changes ?? []);
  if (await confirm(context, "This node leaves the cluster. Continue?", false)) return undefined;
  context.err("nothing was done\n");
  return EXIT.failed;
}

interface Leave {
  readonly changes?: readonly SummaryRow[];
  readonly harms: readonly string[];
}

/** A node that leaves gives up its resources as in standby, and then takes its vote along. */
async function planLeave(context: CliContext, client: ControlClient): Promise<Leave> {
  const report = await client.request({ method: "status" });
  const override = overrideFor(context, { kind: "standby", target: report.node }, {});
  const { changes, stopped, unknown } = await planChange(client, report, { override });
  if (unknown !== undefined) throw unknown;
  const limits = await limitsInForce(client, report);
  const isAlone = !report.nodes.some((each) => isMember(each) && each.name !== report.node);
  const endsQuorum =
    report.quorum.quorate && !isAlone && !quorumWithout(limits, report, [report.node]).quorate;
  const harms = [
    ...(stopped.length > 0 ? [outageWords(stopped)] : []),
    ...(endsQuorum
      ? [`the other nodes would lose quorum, and apply no-quorum-policy: ${report.quorum.policy}`]
      : []),
  ];
  // The reasons would speak of a standby.
  return { changes: changes.map(({ reason: _, ...row }) => row), harms };
}
