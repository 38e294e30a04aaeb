import { spanText } from "../../core/span-text.ts";
import type { StatusReport, StatusWarning } from "../../model/reports/status-report.ts";
import {
  heldBackText,
  quorumWaitWords,
  transitionWaitWords,
} from "../../model/text/status-words.ts";
import { warningText } from "../../model/text/warning-words.ts";
import { agoText, clockText } from "../format/time-text.ts";
import { nodeProblems, quorumAdvice } from "./node-problems.ts";
import { type Problem, problem } from "./problem.ts";
import { resourceProblems } from "./resource-problems.ts";
import { serviceProblems } from "./service-problems.ts";

/** Data older than this means that the DC is not responding. */
const STALE_MS = 10_000;

/** Lists the cluster's problems, most severe first. */
export function findProblems(report: StatusReport): readonly Problem[] {
  const found = [
    ...clusterProblems(report),
    ...report.nodes.flatMap((node) => nodeProblems(node, report)),
    ...resourceProblems(report),
    ...serviceProblems(report),
    ...fencingProblems(report),
    ...otherProblems(report),
  ];
  const rank = { error: 0, warn: 1, info: 2 };
  // The order of finding is kept within a severity: sort is stable.
  return found.sort((a, b) => rank[a.severity] - rank[b.severity]);
}

function clusterProblems(report: StatusReport): Problem[] {
  const { quorum, at, ageMs, dc } = report;
  const found: Problem[] = [];
  if (ageMs > STALE_MS) {
    found.push(
      problem(
        "error",
        `this status is ${spanText(ageMs)} old: the DC is silent`,
        `ask another node, or look at this one: journalctl -u paceline --since "${clockText(at - ageMs, at)}"`,
      ),
    );
  }
  if (!quorum.quorate) {
    const votes = `${quorum.votes} of ${quorum.expected} votes, ${quorum.needed} needed`;
    found.push(
      problem(
        "error",
        `this side has no quorum: ${votes} (no-quorum-policy: ${quorum.policy})`,
        isCutOffItself(report)
          ? "repair the link of this node first, as shown below: the other nodes may still be serving clients"
          : quorumAdvice(report),
      ),
    );
  }
  const wait = quorum.waitsFor === undefined ? undefined : quorumWaitWords(quorum.waitsFor);
  const waiting = wait ?? quorum.waitingFor;
  if (waiting !== null) found.push(problem("warn", `this side is ${waiting}`));
  found.push(...tieBreakerProblems(quorum.tieBreaker));
  if (dc === null && quorum.quorate) {
    const help = "this takes a moment after a start; if it persists, see journalctl -u paceline";
    found.push(problem("error", "the cluster has no DC", help));
  }
  const held = transitionWait(report.transition);
  if (held !== null) found.push(problem("warn", `work is held up: ${held}`));
  return found;
}

/** Whether one of the reporting node's own links is unusable. */
function isCutOffItself({ node, warnings }: StatusReport): boolean {
  return warnings.some((each) => each.code === "LINK_UNUSABLE" && each.node === node);
}

/** The condition that the DC waits for before it plans; null if there is none. */
export function transitionWait({ waitsFor, waitingFor }: StatusReport["transition"]) {
  return (waitsFor === undefined ? undefined : transitionWaitWords(waitsFor)) ?? waitingFor;
}

function tieBreakerProblems(breaker: StatusReport["quorum"]["tieBreaker"]): Problem[] {
  if (breaker === null || breaker === undefined) return [];
  const { means, place, state, detail, ageMs, seenOnDisk } = breaker;
  const alive = seenOnDisk.map((name) =>
    problem(
      "warn",
      `${name} is not heard on the network but still writes to ${place}: it is alive, and cut off`,
    ),
  );
  if (state !== "failing") return alive;
  const since = ageMs === null ? "has never answered" : `last answered ${spanText(ageMs)} ago`;
  const help = "while it does not answer, an even split leaves both sides without quorum";
  return [
    ...alive,
    problem("warn", `the tie-breaker (${means} ${place}) ${since}: ${detail}`, help),
  ];
}

function fencingProblems(report: StatusReport): Problem[] {
  const { fencing, at } = report;
  const found: Problem[] = [];
  const held = heldBackText(fencing);
  if (held !== null) found.push(problem("error", `fencing is held back: ${held}`));
  for (const record of fencing.history) {
    if (record.outcome !== "pending") continue;
    const span = spanText(at - record.startedAt);
    const state = held === null ? "runs" : "has waited";
    const text = `fencing of ${record.target} (${record.action}) ${state} for ${span}`;
    found.push(problem("warn", text, "paceline fence history"));
  }
  for (const device of fencing.devices) {
    if (device.lastCheck === null || device.lastCheck.ok) continue;
    if (report.warnings.some((each) => isAboutDevice(each, device.name))) continue;
    const when = agoText(device.lastCheck.at, at);
    const text = `fencing device ${device.name} does not answer: ${device.lastCheck.detail} (${when})`;
    found.push(problem("error", text, `paceline fence test ${device.targets[0] ?? "NODE"}`));
  }
  return found;
}

/** Such a warning says more than the failed check. */
function isAboutDevice({ code, values }: StatusWarning, name: string): boolean {
  return (
    code.startsWith("FENCE_DEVICE_") && (values as { device?: string } | undefined)?.device === name
  );
}

/** A DC of release 0.2 still reports a failed fencing when the node is back and no attempt is pending. */
function isStaleFailure(
  { code, values }: StatusWarning,
  { nodes, fencing }: StatusReport,
): boolean {
  if (code !== "FENCING_FAILED") return false;
  const target = (values as { target?: string } | undefined)?.target;
  const isPending = fencing.history.some(
    (each) => each.target === target && each.outcome === "pending",
  );
  return !isPending && nodes.some(({ name, state }) => name === target && state === "online");
}

function otherProblems(report: StatusReport): Problem[] {
  const found = report.checks
    .filter((check) => !check.ok)
    .map((check) => {
      const detail = check.detail === null ? "" : `: ${check.detail}`;
      return problem("warn", `check ${check.name} fails on ${check.node}${detail}`);
    });
  const { definition } = report;
  if (definition !== null && definition.behind.length > 0) {
    const nodes = definition.behind.join(", ");
    found.push(problem("warn", `definition ${definition.version} has not reached ${nodes}`));
  }
  if (definition?.localFileDiffers === true) {
    found.push(
      problem(
        "warn",
        `the definition file on ${report.node} differs from what the cluster has committed`,
        "see the difference: paceline config diff; commit it: paceline config apply",
      ),
    );
  }
  // Skip warnings that are already reported in more detail.
  const said = new Set(report.resources.flatMap((row) => (row.blocked === null ? [] : [row.id])));
  const isSaid = ({ code, resource }: StatusWarning) =>
    code === "NO_DC" || (code === "blocked" && said.has(resource ?? ""));
  const warned = report.warnings
    .filter((each) => !isSaid(each) && !isStaleFailure(each, report))
    .map((each) => {
      const { message, hint } = warningText(each);
      const shown = problem(each.severity, message, hint);
      if (each.code !== "AGENT_MESSAGE") return shown;
      // `--wait` fails only for a problem on a node where the resource is active.
      const rows = report.resources.filter(
        ({ resource, nodes }) => resource === each.resource && nodes.includes(each.node ?? ""),
      );
      return { ...shown, rows };
    });
  return [...found, ...warned];
}
