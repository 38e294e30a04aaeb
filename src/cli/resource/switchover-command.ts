import { stoppedBy } from "../../health/expected-outcome.ts";
import { findUnreadyMove } from "../../health/unready-moves.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { replicationNotes } from "../../views/status/replication-text.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { type OverrideSpec, overrideFor } from "../common/override-change.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import type { WaitOptions } from "../common/program-options.ts";
import { isInService, isPromotableOn, refuseLockOut, rowsOn } from "../common/replica-readiness.ts";
import { activeNodes, knownNode, rowsOf } from "../common/report-names.ts";
import { verifyOnNode } from "../common/resource-verdicts.ts";
import { withOverrides } from "../common/temporary-overrides.ts";
import { type CloneChange, changeClone } from "./clone-change.ts";

/** `paceline resource switchover RESOURCE [NODE]`. */
export async function switchover(
  context: CliContext,
  name: string,
  node: string | undefined,
  options: WaitOptions,
): Promise<ExitCode> {
  return await changeClone(context, name, options, async (change, report) => {
    const { clone } = change;
    const [from, another] = primaries(report, clone);
    if (from === undefined || another !== undefined) {
      const message = `${clone} does not have exactly one promoted instance: nothing was done`;
      throw new CliError("NO_PRIMARY", message, `paceline explain ${clone}`);
    }
    if (node !== undefined && knownNode(report, node) === from) {
      change.say(`${clone} is already promoted on ${from}`);
      return { from, to: from };
    }
    reviewDemotion(context, report, rowsOf(report, clone));
    const to = await chooseSuccessor(change, report, node);
    const override = overrideFor(context, promotionOn(clone, to), {});
    const { changes } = await change.client.request({ method: "what-if", override });
    const effect = `${clone} is promoted on ${to}, and ${from} is a replica`;
    if (change.isDryRun([effect], { from, to, changes })) return {};
    const serving = activeNodes(rowsOf(report, clone)).filter((each) =>
      isInService(report, clone, each),
    );
    await withPrimaryOn(change, to, async () => undefined);
    const after = await awaitReplicas(change, serving);
    if (primaries(after, clone).includes(from)) {
      const message = `${clone} was promoted on ${to}, but the cluster moved it back to ${from}`;
      const hint = `paceline explain ${clone} shows why; to keep it there: paceline resource migrate ${clone} ${to} --role Promoted`;
      throw new CliError("NOT_REACHED", message, hint);
    }
    const verdict = verifyOnNode(clone, to, "Promoted")(after);
    if (verdict instanceof CliError) throw verdict;
    change.say(`${from} is a replica`);
    return { from, to };
  });
}

export function primaries(report: StatusReport, clone: string): string[] {
  return activeNodes(rowsOf(report, clone), "Promoted");
}

export async function awaitReplicas(
  { clone, until }: CloneChange,
  nodes: readonly string[],
): Promise<StatusReport> {
  return await until(`${clone} is in service on ${nodes.join(", ")}`, (report) => {
    const stopped = nodes.find((node) => rowsOn(report, clone, node).length === 0);
    if (stopped === undefined) return nodes.every((node) => isInService(report, clone, node));
    const hint = `paceline explain ${clone} ${stopped}`;
    throw new CliError("NOT_REACHED", `${clone} is no longer running on ${stopped}`, hint);
  });
}

/** Returns the replica with the least lag that both its agent and the planner would promote. */
export async function chooseSuccessor(
  { context, client, clone }: CloneChange,
  report: StatusReport,
  wanted?: string,
): Promise<string> {
  const rows = rowsOf(report, clone);
  refuseLockOut(rows, "demotion");
  if (report.overrides.some(({ kind, target }) => kind === "migrate" && target === clone)) {
    const message = `a migrate override holds ${clone} in place: nothing was done`;
    throw new CliError("OVERRIDDEN", message, `paceline resource clear ${clone}`);
  }
  const lag = (node: string) => {
    const { lagBytes, lagSeconds } = rowsOn(report, clone, node)[0]?.replication ?? {};
    return lagBytes ?? lagSeconds ?? Number.MAX_VALUE;
  };
  const replicas = activeNodes(rows.filter(({ role }) => role !== "Promoted"));
  const reasons: string[] = [];
  for (const node of wanted === undefined ? replicas.sort((a, b) => lag(a) - lag(b)) : [wanted]) {
    if (!isPromotableOn(report, clone, node)) {
      const notes = rowsOn(report, clone, node).flatMap(replicationNotes).join(", ");
      reasons.push(`${node} has no replica that is ready${notes && ` (${notes})`}`);
      continue;
    }
    const override = overrideFor(context, promotionOn(clone, node), {});
    const { changes } = await client.request({ method: "what-if", override });
    const lost = stoppedBy(report, changes).map(({ resource }) => resource);
    const unready = findUnreadyMove(report, changes);
    if (unready !== undefined) reasons.push(`${unready.message} (${unready.hint})`);
    else if (lost.length > 0) reasons.push(`${lost.join(", ")} cannot move to ${node}`);
    else if (changes.some(({ toRole, to }) => toRole === "Promoted" && to === node)) return node;
    else reasons.push(`a constraint or the agent forbids a promotion on ${node}`);
  }
  const message = `cannot switch ${clone} over: ${reasons.join("; ") || "no replica is running"}`;
  throw new CliError("NO_SUCCESSOR", message, `paceline explain ${clone}`);
}

/** Moves the promoted role to a node, and keeps it there while `work` runs. */
export async function withPrimaryOn(
  { context, client, clone, stepMs, until, say }: CloneChange,
  node: string,
  work: () => Promise<void>,
): Promise<void> {
  const options = { reason: "switchover", expires: 3 * stepMs };
  await withOverrides(context, client, [promotionOn(clone, node)], options, async () => {
    const report = await until(`${clone} is promoted`, (now) => primaries(now, clone).length > 0);
    const nodes = primaries(report, clone);
    if (!nodes.includes(node)) {
      const message = `the switchover failed: ${clone} is promoted on ${nodes.join(", ")}, not on ${node}`;
      throw new CliError("NOT_REACHED", message, `paceline explain ${clone} ${node}`);
    }
    say(`${clone} is promoted on ${node}`);
    await work();
  });
}

function promotionOn(target: string, node: string): OverrideSpec {
  return { kind: "migrate", target, node, role: "Promoted" };
}
