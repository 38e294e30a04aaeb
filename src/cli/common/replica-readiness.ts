import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { parseLooseScore } from "../../model/definition/score.ts";
import { isSteadyReplica } from "../../model/reports/replica-state.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { isUnknown } from "../../model/text/status-words.ts";
import { CliError } from "./cli-error.ts";
import { rowsOf } from "./report-names.ts";
import { settle } from "./settle.ts";

const POLL_MS: Millis = 250;

export function rowsOn(report: StatusReport, clone: string, node: string): ResourceReport[] {
  return rowsOf(report, clone).filter(({ nodes }) => nodes.includes(node));
}

/**
 * Whether the agent considers the replica on a node fit for promotion. A move outweighs the
 * promotion score, so the plan alone does not show this.
 */
export function isPromotableOn(report: StatusReport, clone: string, node: string): boolean {
  const rows = rowsOn(report, clone, node);
  return rows.length > 0 && rows.every((row) => isSteadyReplica(row) && isFit(report, row));
}

function isFit(
  report: StatusReport,
  { id, resource, nodes, replication }: ResourceReport,
): boolean {
  if (replication?.canTakeOver === true) return true;
  if (replication !== undefined && replication.state !== "following") return false;
  const scores = report.nodes.flatMap(({ name, attributes }) => {
    const text = attributes[`master-${id}`] ?? attributes[`master-${resource}`];
    return text === undefined ? [] : { name, score: parseLooseScore(text) ?? 0 };
  });
  // An agent that sets no scores leaves the choice to constraints.
  if (scores.length === 0) return replication === undefined;
  return scores.some(({ name, score }) => nodes.includes(name) && score >= 0);
}

/** Whether the instance on a node runs and, if its agent reports that, is a primary that can commit, or follows it. */
export function isInService(report: StatusReport, clone: string, node: string): boolean {
  const rows = rowsOn(report, clone, node);
  const replicates = ({ role, replication }: ResourceReport) =>
    role === "Unpromoted"
      ? replication === undefined || replication.state === "following"
      : replication?.commits !== "blocked";
  return rows.length > 0 && rows.every((row) => !row.failed && replicates(row));
}

/** Waits for a settled status that meets a condition. Replicas catch up outside any transition. */
export async function settleUntil(
  client: ControlClient,
  timeoutMs: Millis,
  goal: string,
  isReached: (report: StatusReport) => boolean,
): Promise<StatusReport> {
  for (const started = performance.now(); ; await sleep(POLL_MS)) {
    const report = await settle(client, timeoutMs);
    // A new transition or a change of DC may have begun since the cluster settled.
    const isComplete =
      report.dc !== null && report.isOwnView !== true && !report.resources.some(isUnknown);
    if (isComplete && report.transition.state === "idle" && isReached(report)) return report;
    if (performance.now() - started < timeoutMs) continue;
    const message = `timed out after ${spanText(timeoutMs)} waiting until ${goal}`;
    throw new CliError("TIMED_OUT", message, "paceline status");
  }
}

/** Stock agents under which a former primary may need a manual rebuild, and the events that cause it. */
const NEEDS_REBUILD: Readonly<Record<string, readonly ("demotion" | "loss")[]>> = {
  // It keeps its lock file if the primary stops while a replica runs.
  "ocf:heartbeat:pgsql": ["demotion", "loss"],
  // These do not roll back changes that no replica received.
  "ocf:heartbeat:pgsqlms": ["loss"],
  "ocf:heartbeat:mariadb": ["loss"],
  "ocf:heartbeat:mysql": ["loss"],
};

/** Throws if one of the rows is a primary that might not rejoin after the event. */
export function refuseLockOut(rows: readonly ResourceReport[], event: "demotion" | "loss"): void {
  const row = rows.find(
    ({ role, agent }) => role === "Promoted" && NEEDS_REBUILD[agent]?.includes(event),
  );
  if (row === undefined) return;
  throw new CliError(
    "NOT_REVERSIBLE",
    `nothing was done: ${row.agent} cannot be relied on to bring the primary of ${row.clone} back as a replica after its ${event}`,
    `to move it anyway, and rebuild ${row.nodes[0]} by hand if necessary: paceline resource migrate ${row.clone} NODE --role Promoted`,
  );
}
