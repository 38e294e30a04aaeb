import type { Millis } from "../core/units.ts";
import type { PeerQuality } from "../model/cluster/peer.ts";
import type { StatusReport } from "../model/reports/status-report.ts";

/** A snapshot of a daemon's view of the cluster. */
export interface Observed {
  readonly self: string;
  readonly version: string;
  /** The last answer to `status`; undefined if there was none yet. */
  readonly report: StatusReport | undefined;
  /** The time since the last status from the DC or acting DC; undefined if none has arrived. */
  readonly ageMs: Millis | undefined;
  /** This node's link quality to each peer. */
  readonly peers: readonly PeerQuality[];
}

/** Three missed replies: a monitored daemon polls the DC at least every ten seconds. */
const STALE_MS: Millis = 30_000;

/**
 * Returns the report if it is fresh and covers the whole cluster. Excludes a node's local view, and
 * a partition that cannot manage resources.
 */
export function clusterWideReport({ report, ageMs }: Observed): StatusReport | undefined {
  if (report === undefined || report.isOwnView === true) return undefined;
  if (ageMs === undefined || ageMs > STALE_MS) return undefined;
  return report.dc !== null || report.quorum.policy === "ignore" ? report : undefined;
}

/** The reasons why this node is unhealthy. Empty for a working member of a working cluster. */
export function healthProblems(observed: Observed): string[] {
  const { report, self } = observed;
  if (report === undefined) return ["this daemon has not seen the cluster yet"];
  const { quorum, dc, nodes } = report;
  const problems: string[] = [];
  if (!quorum.quorate) {
    problems.push(
      `no quorum: ${quorum.votes} of ${quorum.expected} votes, ${quorum.needed} needed`,
    );
  } else if (dc === null) problems.push("the cluster has no DC");
  else if (clusterWideReport(observed) === undefined) {
    const { ageMs } = observed;
    const since = ageMs === undefined ? "yet" : `for ${Math.round(ageMs / 1_000)} s`;
    problems.push(`the DC has not answered ${since}`);
  }
  const state = nodes.find(({ name }) => name === self)?.state;
  if (state === undefined) problems.push(`the definition does not name ${self}`);
  else if (!IN_SERVICE.includes(state)) problems.push(`${self} is ${state}`);
  return problems;
}

const IN_SERVICE = ["online", "standby", "maintenance"];
