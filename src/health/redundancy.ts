import { unreadyResources } from "../model/agents/agent-report.ts";
import type { Override } from "../model/cluster/cib.ts";
import { holdWords } from "../model/reports/hold-catalogue.ts";
import type { NodeReport, ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { listed } from "../model/text/obstacles.ts";
import { overrideRemoval, overrideWords } from "../model/text/override-words.ts";
import { nodeDetail } from "./node-problems.ts";
import type { Problem } from "./problem.ts";
import { findProblems } from "./problems.ts";

/** Something that the definition provides for, and that is out of service. */
export interface Shortfall extends Pick<Problem, "text" | "help" | "node" | "resource"> {
  readonly code?: string;
}

/** Beside all errors, these problems mean that the cluster could survive less than usual. */
const DEGRADING: ReadonlySet<string> = new Set([
  ...["NODE_OFFLINE", "NODE_JOINING", "QUORUM_WAITS", "TIE_BREAKER_DOWN", "LINK_DOWN"],
  ...["DEFINITION_BEHIND", "WINDING_DOWN", "CHECK_FAILS", "KEPT_OFF", "SERVER_DOWN"],
]);

/** These overrides take a node, a resource or a server out of the failover. */
const RESTRICTING: ReadonlySet<Override["kind"]> = new Set([
  ...(["standby", "maintenance", "unmanage", "ban", "drain", "disable"] as const),
]);

/** Lists what keeps a settled cluster from having all the redundancy that its definition allows. Causes come first. */
export function findShortfalls(report: StatusReport): Shortfall[] {
  const problems = findProblems(report).filter(
    ({ code, severity, isExpected }) =>
      DEGRADING.has(code) || (severity === "error" && !isExpected),
  );
  const absent = problems.filter(({ code }) => code.startsWith("NODE_"));
  const overrides = report.overrides
    .filter(({ kind, isStale }) => RESTRICTING.has(kind) && !isStale)
    .map((each) => ({
      code: "BY_HAND",
      text:
        each.purpose === "drain"
          ? `${each.target} is drained, and may be switched off at any time`
          : overrideWords(each),
      help: overrideRemoval(each, report),
      ...(report.nodes.some(({ name }) => name === each.target) && { node: each.target }),
    }));
  const members = report.nodes.flatMap((node) => {
    const text = absent.some((each) => each.node === node.name)
      ? undefined
      : notVoting(node, report);
    return text === undefined ? [] : { text, node: node.name };
  });
  const holds = (report.transition.holds ?? []).map((hold) => ({
    text: `the cluster waits for ${holdWords(hold) ?? hold.code}`,
  }));
  const unready = report.nodes.flatMap(({ name: node, attributes }) =>
    unreadyResources(Object.entries(attributes)).map((resource) => {
      return { text: `${node} is not ready to take over ${resource}`, node, resource };
    }),
  );
  return [
    ...[...absent, ...members, ...overrides],
    ...problems.filter((each) => !absent.includes(each)),
    ...[...laggingReplicas(report), ...unready, ...holds],
  ];
}

/**
 * The resources that would find no other node after the loss of theirs, for example because an agent is not installed
 * there. The report does not say whether a healthy cluster would have the same gap.
 */
export function findTakeoverGaps({ nodeLosses = [] }: StatusReport): Shortfall[] {
  return nodeLosses.flatMap(({ node, gaps }) =>
    gaps
      .filter(({ cause }) => cause === "PLACEMENT" || cause === "PROMOTION")
      .flatMap(({ resources, reason }) => {
        const text = `the loss of ${node} would stop ${listed(resources)} (${reason})`;
        const help = `paceline simulate --node-fail ${node}`;
        return resources.map((resource) => ({ code: "FAILOVER_GAP", text, help, node, resource }));
      }),
  );
}

/** Why a node is not a member whose vote counts; undefined if it is one. */
export function notVoting(node: NodeReport, report: StatusReport): string | undefined {
  const { name, state, why } = node;
  if (!isMember(node) || why?.code === "RESTARTING" || why?.code === "LEAVING") {
    const detail = nodeDetail(node);
    const what = isMember(node) ? "not ready" : state === "pending" ? "joining" : state;
    return `${name} is ${what}${detail === null ? "" : ` (${detail})`}`;
  }
  const votes = report.nodes.filter(isMember).reduce((sum, each) => sum + each.votes, 0);
  if (report.quorum.votes >= votes) return undefined;
  return `the votes of nodes that have just joined do not count yet`;
}

export function isMember({ state }: NodeReport): boolean {
  return state === "online" || state === "standby" || state === "maintenance";
}

/** A replica whose agent has not reported yet, for example after a restart of its daemon, is not known to follow. */
function laggingReplicas({ resources }: StatusReport): Shortfall[] {
  const reporting = new Set(resources.flatMap((row) => (row.replication ? row.resource : [])));
  const isLagging = ({ resource, role, replication }: ResourceReport): boolean =>
    reporting.has(resource) &&
    (role === "Promoted"
      ? replication === undefined
      : role === "Unpromoted" && replication?.state !== "following");
  return resources.filter(isLagging).map(({ resource, nodes: [node = ""], replication }) => {
    const state =
      replication === undefined ? "has not reported its state" : lagWords(replication.state);
    return { text: `${resource} on ${node} ${state}`, node, resource };
  });
}

function lagWords(state: string): string {
  if (state === "catching-up") return "is catching up with the primary";
  return state === "copying" ? "is copying the primary" : `does not follow a primary (${state})`;
}
