/* Lets a successor catch up while the primary still accepts writes. */
import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { hasWorkLeft, isSlowToReceive } from "../../model/agents/replication-lag.ts";
import { isSteadyReplica } from "../../model/reports/replica-state.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { lagNotes } from "../../views/status/replication-text.ts";
import { isPromotableOn } from "./replica-readiness.ts";
import { rowsOf } from "./report-names.ts";

const POLL_MS: Millis = 250;
/** A primary and a replica that keeps up each report several times within this. */
const REPORTS_MS: Millis = 6_000;
const REPEAT_MS: Millis = 30_000;
/** A wait that took long is repeated with a newer position. An agent with rare monitors takes long every time. */
const ROUNDS_MAX = 3;

export interface SuccessorWait {
  readonly client: Pick<ControlClient, "request">;
  readonly clone: string;
  /** The nodes that may be promoted. */
  readonly candidates: readonly string[];
  /** The planner may choose any of them that its agent does not rule out. */
  readonly isPlannersChoice?: boolean;
  readonly limitMs: Millis;
  say(line: string): void;
}

export interface Succession {
  readonly report: StatusReport;
  /** The candidates that have caught up. */
  readonly ready: readonly string[];
  /** The replicas that did not catch up in time, in words. */
  readonly late?: string;
}

/**
 * A replica counts as behind only after some seconds. So it must also reach a position that the primary has measured
 * since this call. Without a candidate there is nothing to wait for, and the caller gives the reason.
 */
export async function awaitSuccessor(
  wait: SuccessorWait,
  first: StatusReport,
): Promise<Succession> {
  const deadline = performance.now() + wait.limitMs;
  let report = first;
  let sayAt = 0;
  const primary = (): ResourceReport | undefined =>
    rowsOf(report, wait.clone).find(({ role }) => role === "Promoted");
  const node = primary()?.nodes[0];
  const refresh = async (): Promise<void> => {
    await sleep(POLL_MS);
    report = await wait.client.request({ method: "status" });
  };
  for (let round = 1; ; round++) {
    // The first new measurement may have begun before this call.
    const seen = new Set<number | undefined>();
    const isFresh = (): boolean =>
      seen.add(primary()?.replication?.measured).has(undefined) || seen.size > 2;
    for (const end = performance.now() + REPORTS_MS; !isFresh() && performance.now() < end;)
      await refresh();
    const target = primary()?.replication?.position;
    const usualEnd = performance.now() + REPORTS_MS;
    for (; ; await refresh()) {
      const { ready, awaited } = judgeReplicas(wait, report, target);
      const now = performance.now();
      if (primary()?.nodes[0] !== node) return { report, ready: [] };
      if (awaited.length === 0 && (now < usualEnd || round === ROUNDS_MAX))
        return { report, ready };
      if (awaited.length === 0) break;
      const late = awaited.map(replicaText).join(" and ");
      if (now >= Math.max(deadline, usualEnd)) return { report, ready, late };
      if (now < sayAt || now >= deadline || (now < usualEnd && !awaited.some(isLate))) continue;
      wait.say(`waiting up to ${spanText(deadline - now)} for ${late} to catch up`);
      sayAt = now + REPEAT_MS;
    }
  }
}

/** An election also waits for every replica that may confirm commits. One that is behind soon stops confirming. */
export function judgeReplicas(
  { clone, candidates, isPlannersChoice }: Omit<SuccessorWait, "client" | "limitMs" | "say">,
  report: StatusReport,
  target?: number,
): { readonly ready: string[]; readonly awaited: ResourceReport[] } {
  const replicas = rowsOf(report, clone).filter(isSteadyReplica);
  const hasCaughtUp = ({ replication }: ResourceReport): boolean =>
    replication === undefined ||
    (!hasWorkLeft(replication) && (replication.position ?? Infinity) >= (target ?? 0));
  const eligible = replicas.filter(
    ({ nodes: [node = ""] }) => candidates.includes(node) && isPromotableOn(report, clone, node),
  );
  const ready = eligible.filter(hasCaughtUp).flatMap(({ nodes }) => nodes);
  if (ready.length === 0) return { ready, awaited: eligible };
  const isNeeded = (row: ResourceReport): boolean =>
    row.replication?.isSync === true ||
    (isPlannersChoice === true && eligible.includes(row) && !row.replication?.isBehind);
  return { ready, awaited: replicas.filter((row) => !hasCaughtUp(row) && isNeeded(row)) };
}

function isLate({ replication }: ResourceReport): boolean {
  return replication !== undefined && (hasWorkLeft(replication) || isSlowToReceive(replication));
}

export function replicaText({ nodes, replication }: ResourceReport): string {
  const notes = replication === undefined ? "" : lagNotes(replication).join(", ");
  return `${nodes.join(", ")}${notes && ` [${notes}]`}`;
}
