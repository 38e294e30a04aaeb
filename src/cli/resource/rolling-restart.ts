import type { Reason } from "../../model/agents/reasons/reasons.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { warn } from "../common/change-plan.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import type { PlanOptions, WaitOptions } from "../common/program-options.ts";
import { isInService, isPromotableOn, rowsOn } from "../common/replica-readiness.ts";
import { activeNodes, rowsOf } from "../common/report-names.ts";
import { withOverrides } from "../common/temporary-overrides.ts";
import { type CloneChange, changeClone } from "./clone-change.ts";
import { prepareSwitchover } from "./successor-choice.ts";
import { awaitReplicas, primaries, withPrimaryOn } from "./switchover-command.ts";

/** A rolling restart is the remedy for these problems, so they must not prevent it. */
const ENDED_BY_RESTART: readonly Reason[] = [
  "ACCOUNTS_REPLACED",
  "ADDRESS_NOT_SERVED",
  "FILE_OR_PORT_SHARED",
  "SECRET_OUTDATED",
];

/** `paceline resource restart --rolling`: one node at a time, the primary last, after a switchover. */
export async function rollingRestart(
  context: CliContext,
  name: string,
  options: WaitOptions & PlanOptions,
): Promise<ExitCode> {
  return await changeClone(context, name, options, async (change, before) => {
    const { clone, until } = change;
    const nodes = activeNodes(rowsOf(before, clone));
    refuseUnready(before, clone, nodes);
    const promoted = primaries(before, clone).length;
    // Fails before the first restart if the switchover would be refused.
    reviewDemotion(context, before, rowsOf(before, clone));
    const successor = promoted === 1 ? await prepareSwitchover(change, before, options) : undefined;
    if (successor?.awaited) warn(context, successor.awaited);
    const effects = [
      `${clone} has been restarted on ${nodes.join(", ")}, one node at a time`,
      ...(successor === undefined ? [] : [`its primary is restarted last, after a switchover`]),
    ];
    if (change.isDryRun(effects, { nodes })) return {};
    const isRedundant = (now: StatusReport) =>
      primaries(now, clone).length >= promoted &&
      (promoted !== 1 || nodes.some((node) => isPromotableOn(now, clone, node)));
    const restarted: string[] = [];
    for (let report = before; restarted.length < nodes.length;) {
      const left = nodes.filter((node) => !restarted.includes(node));
      const replica = left.find((node) => !primaries(report, clone).includes(node));
      const node = replica ?? left[0]!;
      const restart = () => restartOn(change, node, nodes);
      if (replica !== undefined || promoted !== 1) await restart();
      else
        await withPrimaryOn(
          change,
          (await prepareSwitchover(change, report, options)).node,
          restart,
        );
      report = await until(`another instance of ${clone} could take over`, isRedundant);
      restarted.push(node);
      change.say(`${clone} was restarted on ${node}`);
    }
    return { restarted };
  });
}

function refuseUnready(report: StatusReport, clone: string, nodes: readonly string[]): void {
  if (nodes.length < 2) {
    const message = `${clone} runs on fewer than two nodes, so a restart would interrupt it`;
    throw new CliError("NO_SUCCESSOR", message, `paceline resource restart ${clone}`);
  }
  const verdict = verifyHealthy("", clone, ({ reason }) =>
    ENDED_BY_RESTART.some((each) => each === reason),
  )(report);
  if (verdict instanceof CliError) throw verdict;
  const behind = nodes.find((node) => !isInService(report, clone, node));
  if (behind !== undefined) {
    const message = `the replica of ${clone} on ${behind} is not following: nothing was restarted`;
    throw new CliError("NOT_WELL", message, "paceline status");
  }
  const banned = nodes.find((node) => hasBan(report, clone, node));
  if (banned === undefined) return;
  const message = `a rolling restart would replace the ban of ${clone} on ${banned}: nothing was restarted`;
  throw new CliError("OVERRIDDEN", message, `paceline resource clear ${clone} --node ${banned}`);
}

export function hasBan({ overrides }: StatusReport, clone: string, name: string): boolean {
  return overrides.some(
    ({ kind, target, node }) => kind === "ban" && target === clone && node === name,
  );
}

export async function restartOn(
  change: CloneChange,
  node: string,
  all: readonly string[],
): Promise<void> {
  const { context, client, clone, stepMs, until } = change;
  const report = await awaitReplicas(change, all);
  const withBans = (nodes: readonly string[], work: () => Promise<StatusReport>) => {
    const bans = nodes.map((each) => ({ kind: "ban", target: clone, node: each }) as const);
    const options = { reason: "rolling restart", expires: 2 * stepMs };
    return withOverrides(context, client, bans, options, work);
  };
  // The instance would otherwise move to a spare node.
  const spare = report.nodes.flatMap(({ name, role }) =>
    role === "witness" || all.includes(name) || hasBan(report, clone, name) ? [] : name,
  );
  await withBans(spare, async () => {
    const stopped = await withBans([node], () => until(`${clone} stops on ${node}`, () => true));
    if (rowsOn(stopped, clone, node).length === 0) return await awaitReplicas(change, all);
    const hint = `paceline explain ${clone} ${node}`;
    throw new CliError("NOT_REACHED", `${clone} did not stop on ${node}`, hint);
  });
}
