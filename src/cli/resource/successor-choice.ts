import { spanText } from "../../core/span-text.ts";
import { stoppedBy } from "../../health/expected-outcome.ts";
import { findUnreadyMove } from "../../health/unready-moves.ts";
import { secondsToApply } from "../../model/agents/replication-lag.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { replicationNotes } from "../../views/status/replication-text.ts";
import { CliError } from "../common/cli-error.ts";
import { reviewLongWrites } from "../common/hand-over-review.ts";
import { type OverrideSpec, overrideFor } from "../common/override-change.ts";
import type { PlanOptions } from "../common/program-options.ts";
import { isPromotableOn, refuseLockOut, rowsOn } from "../common/replica-readiness.ts";
import { activeNodes, rowsOf } from "../common/report-names.ts";
import type { CloneChange } from "./clone-change.ts";

export interface Successor {
  readonly node: string;
  /** The status in which it was chosen. */
  readonly report: StatusReport;
  /** Only in a dry run: what the command would wait for. */
  readonly awaited?: string;
}

/** Chooses a successor that has caught up, and reviews the writes that the demotion would end. */
export async function prepareSwitchover(
  change: CloneChange,
  report: StatusReport,
  options: PlanOptions,
  wanted?: string,
): Promise<Successor> {
  const chosen = await chooseSuccessor(change, report, options, wanted);
  const rows = rowsOf(chosen.report, change.clone);
  if (!(await reviewLongWrites(change.context, rows, options))) return chosen;
  return await chooseSuccessor(change, chosen.report, options, wanted);
}

/** Returns the replica with the least to apply that both its agent and the planner would promote. */
async function chooseSuccessor(
  change: CloneChange,
  first: StatusReport,
  { dryRun }: PlanOptions,
  wanted: string | undefined,
): Promise<Successor> {
  const { clone, stepMs } = change;
  const rows = rowsOf(first, clone);
  refuseLockOut(rows, "demotion");
  if (first.overrides.some(({ kind, target }) => kind === "migrate" && target === clone)) {
    const message = `a migrate override holds ${clone} in place: nothing was done`;
    throw new CliError("OVERRIDDEN", message, `paceline resource clear ${clone}`);
  }
  const primaryIn = (now: StatusReport) => activeNodes(rowsOf(now, clone), "Promoted").join();
  const reasons: string[] = [];
  let left = wanted ? [wanted] : activeNodes(rows.filter(({ role }) => role !== "Promoted"));
  for (let report = first; left.length > 0;) {
    const { ready, late, ...result } = await change.catchUp(report, left, dryRun ? 0 : stepMs);
    report = result.report;
    if (primaryIn(report) !== primaryIn(first)) {
      const message = `the primary of ${clone} has changed meanwhile, so no switchover was begun`;
      throw new CliError("NO_PRIMARY", message, "paceline status");
    }
    const promotable = left.filter((node) => isPromotableOn(report, clone, node));
    if (late !== undefined && dryRun) {
      const awaited = `the switchover first waits up to ${spanText(stepMs)} for ${late} to catch up`;
      return { node: quickestFirst(report, clone, promotable)[0]!, report, awaited };
    }
    if (late !== undefined) {
      const message = `cannot switch ${clone} over: ${[...reasons, `${late} did not catch up in time`].join("; ")}; the primary was not changed`;
      throw new CliError(
        "NO_SUCCESSOR",
        message,
        "repeat this command later, or with a longer --wait",
      );
    }
    for (const node of quickestFirst(report, clone, ready)) {
      const obstacle = await findObstacle(change, report, node);
      if (obstacle === undefined) return { node, report };
      reasons.push(obstacle);
    }
    for (const node of left.filter((each) => !promotable.includes(each))) {
      const notes = rowsOn(report, clone, node).flatMap(replicationNotes).join(", ");
      reasons.push(`${node} has no replica that is ready${notes && ` (${notes})`}`);
    }
    left = promotable.filter((node) => !ready.includes(node));
  }
  const message = `cannot switch ${clone} over: ${reasons.join("; ") || "no replica is running"}`;
  throw new CliError("NO_SUCCESSOR", message, `paceline explain ${clone}`);
}

function quickestFirst(report: StatusReport, clone: string, nodes: readonly string[]): string[] {
  const rank = (node: string): [number, number] => {
    const { replication } = rowsOn(report, clone, node)[0] ?? {};
    const lag = replication?.lagBytes ?? replication?.lagSeconds ?? Number.MAX_VALUE;
    return [secondsToApply(replication ?? {}), lag];
  };
  return nodes.toSorted((a, b) => rank(a)[0] - rank(b)[0] || rank(a)[1] - rank(b)[1]);
}

async function findObstacle(
  { context, client, clone }: CloneChange,
  report: StatusReport,
  node: string,
): Promise<string | undefined> {
  const override = overrideFor(context, promotionOn(clone, node), {});
  const { changes } = await client.request({ method: "what-if", override });
  const lost = stoppedBy(report, changes).map(({ resource }) => resource);
  const unready = findUnreadyMove(report, changes);
  if (unready !== undefined) return `${unready.message} (${unready.hint})`;
  if (lost.length > 0) return `${lost.join(", ")} cannot move to ${node}`;
  if (changes.some(({ toRole, to }) => toRole === "Promoted" && to === node)) return undefined;
  return `a constraint or the agent forbids a promotion on ${node}`;
}

export function promotionOn(target: string, node: string): OverrideSpec {
  return { kind: "migrate", target, node, role: "Promoted" };
}
