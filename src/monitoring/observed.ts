import type { Millis } from "../core/units.ts";
import type { PeerQuality } from "../model/cluster/peer.ts";
import type { StatusReport } from "../model/reports/status-report.ts";

/** What a daemon knows at the moment when it is asked. */
export interface Observed {
  readonly self: string;
  readonly version: string;
  /** The last answer to `status`; undefined: there was none yet. */
  readonly report: StatusReport | undefined;
  /** Since the DC, or who acts for it, last told how the cluster is; undefined: it never did. */
  readonly ageMs: Millis | undefined;
  /** How this node hears the others. */
  readonly peers: readonly PeerQuality[];
}

/** A daemon asks at least every ten seconds while it is asked: three answers were missed. */
const STALE_MS: Millis = 30_000;

/**
 * The report, if it tells of the whole cluster: not of the answering node alone, nor of a side that
 * takes all others for dead and decides nothing.
 */
export function wholeReport({ report, ageMs }: Observed): StatusReport | undefined {
  if (report === undefined || report.isOwnView === true) return undefined;
  if (ageMs === undefined || ageMs > STALE_MS) return undefined;
  return report.dc !== null || report.quorum.policy === "ignore" ? report : undefined;
}

/** Why nobody should rely on this node; empty: it is a working part of a working cluster. */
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
  else if (wholeReport(observed) === undefined) {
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
