import { clockText } from "../core/time-text.ts";
import { holdWords } from "../model/reports/hold-catalogue.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { quorumWaitWords } from "../model/text/status-words.ts";
import { quorumAdvice } from "./node-problems.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";
import { canManageResources, unserved } from "./report-facts.ts";

/** Data older than this means that the DC is not responding. */
const STALE_MS = 10_000;

/** The problems of quorum and of the DC. */
export function clusterProblems(report: StatusReport): Problem[] {
  const { quorum, at, ageMs, dc } = report;
  const found: Problem[] = [];
  if (ageMs > STALE_MS)
    found.push(problem("STATUS_STALE", { ageMs, since: clockText(at - ageMs, at) }));
  if (!quorum.quorate) found.push(noQuorum(report));
  const wait = (quorum.waitsFor && quorumWaitWords(quorum.waitsFor)) ?? quorum.waitingFor;
  if (wait !== null) found.push(problem("QUORUM_WAITS", { wait }));
  found.push(...tieBreakerProblems(quorum.tieBreaker));
  if (dc === null && quorum.quorate) found.push(problem("NO_DC", { quorum: null }));
  const held = transitionWait(report.transition);
  if (held !== null) found.push(problem("WORK_HELD_UP", { wait: held }));
  return found;
}

/** On a side that cannot manage resources, this problem stands for all those that it does not serve. */
function noQuorum(report: StatusReport): Problem {
  const advice = isCutOffItself(report)
    ? "repair the link of this node first, as shown below: the other nodes may still be serving clients"
    : quorumAdvice(report);
  const down = canManageResources(report) ? [] : unserved(report.resources, report);
  const missing = report.nodes
    .filter(({ votes, state }) => votes > 0 && (state === "offline" || state === "unclean"))
    .map(({ name }) => name);
  return problem("NO_QUORUM", { ...report.quorum, missing, advice }, { down });
}

/** Whether one of the reporting node's own links is unusable. */
function isCutOffItself({ node, warnings }: StatusReport): boolean {
  return warnings.some((each) => each.code === "LINK_UNUSABLE" && each.node === node);
}

/** The condition that the DC waits for before it plans; null if there is none. */
export function transitionWait({
  waitsFor,
  waitingFor,
}: StatusReport["transition"]): string | null {
  return (waitsFor === undefined ? undefined : holdWords(waitsFor)) ?? waitingFor;
}

function tieBreakerProblems(breaker: StatusReport["quorum"]["tieBreaker"]): Problem[] {
  if (breaker === null || breaker === undefined) return [];
  const { place, state, seenOnDisk } = breaker;
  const alive = seenOnDisk.map((node) => problem("SEEN_ON_DISK", { node, place }, { node }));
  return state === "failing" ? [...alive, problem("TIE_BREAKER_DOWN", breaker)] : alive;
}

/** A gap needs no warning of its own while status shows a node or a resource that is out of service. */
export function failoverProblems({
  nodeLosses = [],
  siteLosses = [],
  nodes,
}: StatusReport): Problem[] {
  const losses = [...nodeLosses, ...siteLosses];
  const gaps = losses.flatMap((loss) => loss.gaps).filter(({ cause }) => cause !== "UNMANAGED");
  if (gaps.length === 0 || nodes.some(({ state }) => state !== "online")) return [];
  return [problem("FAILOVER_GAP", { losses })];
}
