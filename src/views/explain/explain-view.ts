import { spanText } from "../../core/span-text.ts";
import { agoText, clockText, remainingText } from "../../core/time-text.ts";
import { nodeDetail } from "../../health/node-problems.ts";
import { stoppedDetails } from "../../health/stopped-problems.ts";
import { warningText } from "../../health/warning.ts";
import { graceReasonWords } from "../../model/definition/grace-period.ts";
import type { ExplainReport } from "../../model/reports/control.ts";
import { type Hold, holdsOn, holdWords } from "../../model/reports/hold-catalogue.ts";
import type { Placement } from "../../model/reports/plan.ts";
import type {
  FailureReport,
  NodeReport,
  ResourceReport,
  StatusReport,
} from "../../model/reports/status-report.ts";
import { failureResult } from "../../model/text/operation-words.ts";
import { overrideRemoval } from "../../model/text/override-words.ts";
import { placementWords } from "../../model/text/placement-words.ts";
import { blockedWords, heldBackText } from "../../model/text/status-words.ts";
import { listLines } from "../format/list-lines.ts";
import { type Paint, plain } from "../format/paint.ts";
import { overrideText } from "../status/failures-and-overrides.ts";
import { changesView } from "./changes-view.ts";
import { promotionLines } from "./promotion-lines.ts";
import { runLines } from "./run-lines.ts";
import { promotionScoreLines, scoreLines } from "./score-lines.ts";
import { waitLines } from "./wait-lines.ts";

export interface Explained {
  readonly report: ExplainReport;
  readonly status: StatusReport;
  readonly rows: readonly ResourceReport[];
  /** Limits the explanation to this node. */
  readonly node?: string | undefined;
}

/** Explains a resource's state and placement, first in sentences and then with scores. */
export function explainView(explained: Explained, paint: Paint): string {
  const { report, status, rows } = explained;
  const lines: string[] = [];
  for (const row of rows) lines.push(...rowLines(row, status, paint));
  lines.push(...overrideLines(explained, paint), ...promotionLines(rows, status, paint));
  for (const placement of report.placements) {
    lines.push("", ...placementLines(placement, explained, paint));
  }
  lines.push(...waitLines(report.actions), ...fencingLines(explained, paint));
  const runs = (report.runs ?? []).filter((run) => [undefined, run.node].includes(explained.node));
  lines.push(...runLines(runs, status.at, rows.length > 1, paint));
  const changes = changesView(report.changes, paint);
  if (changes.length > 0) lines.push("", paint("bold", "What is planned"), ...changes);
  // The lines above say why something is blocked.
  const said = new Set(rows.flatMap((row) => (row.blocked === null ? [] : [row.id])));
  const notices = report.notices.filter(
    ({ code, resource }) => code !== "blocked" || !said.has(resource ?? ""),
  );
  if (notices.length > 0) {
    lines.push("", paint("bold", "Notices from the policy engine"));
    lines.push(...notices.map((notice) => `  ${notice.level}: ${plain(notice.message)}`));
  }
  return `${lines.join("\n")}\n`;
}

/** Shows held or failed fencing, which blocks the actions that wait for it. */
function fencingLines({ report, status }: Explained, paint: Paint): string[] {
  const awaited = report.actions.flatMap(({ awaits = [] }) => awaits);
  if (!awaited.some(({ kind }) => kind === "fencing")) return [];
  const failed = status.warnings.filter(({ code }) => code === "FENCING_FAILED");
  const said = [
    heldBackText(status.fencing) ?? [],
    failed.map((each) => warningText(each).message),
  ].flat();
  return said.flatMap((text) => listLines(text, "  ", "    ")).map((line) => paint("red", line));
}

function rowLines(row: ResourceReport, status: StatusReport, paint: Paint): string[] {
  const where = row.nodes.length === 0 ? "" : ` on ${row.nodes.map(plain).join(", ")}`;
  const since = row.since === null ? "" : `, since ${clockText(row.since, status.at)}`;
  const state =
    row.mayRunOn === undefined
      ? `is ${row.role}${where}${since}`
      : `may run on ${plain(row.mayRunOn.join(" or "))}, which cannot be reached`;
  const lines = [`${paint("bold", plain(row.id))} ${state}`];
  const failures = status.failures.filter((each) => each.resource === row.id);
  const cause = blockingFailure(row, failures);
  lines.push(...blockedLines(row, cause, status, paint));
  for (const failure of failures) {
    if (failure !== cause) lines.push(`  ${failureLine(failure, status)}`);
  }
  if (row.targetRole === "Stopped") {
    const isAll = status.warnings.some(({ code }) => code === "ALL_STOPPED");
    lines.push(`  it is to be stopped (${isAll ? "stop-all-resources" : "target-role: Stopped"})`);
  }
  if (!row.managed && row.blocked === null)
    lines.push("  it is unmanaged: paceline neither starts nor stops it");
  if (row.failback !== undefined) {
    const { node, at } = row.failback;
    const when = `at ${clockText(at, status.at)}, in ${remainingText(at, status.at)}`;
    lines.push(`  it goes back to ${plain(node)} ${when}, if that node stays healthy`);
  }
  const stopped = stoppedDetails(row);
  if (stopped !== null) lines.push(...listLines(stopped, "  ", "    "));
  return [...lines, ...graceLines(row, status), ...holdLines(row, status)];
}

/** The holds that the reason for a stopped resource, its grace period and its block do not already name. */
function holdLines(row: ResourceReport, { transition }: StatusReport): string[] {
  const named = [
    row.whyStopped?.code === "STARTS" && row.whyStopped.hold?.code,
    row.grace?.why !== undefined && isGrace(transition.waitsFor) && transition.waitsFor?.code,
    row.blocked !== null && "BLOCKED",
  ];
  return holdsOn(transition, row.resource)
    .filter(({ code }) => !named.includes(code))
    .map((hold) => `  changes wait for ${plain(holdWords(hold) ?? hold.code)}`);
}

function isGrace(hold: Hold | undefined): hold is Hold {
  return hold?.code === "GRACE_PERIOD" || hold?.code === "OWN_GRACE";
}

function graceLines({ grace }: ResourceReport, { transition }: StatusReport): string[] {
  if (grace === undefined) return [];
  if (grace.why === undefined) return ["  it is quick: it moves as soon as its node is silent"];
  const why = plain(graceReasonWords(grace.why));
  const wait = transition.waitsFor;
  return isGrace(wait)
    ? [`  because ${why}, changes wait for ${plain(holdWords(wait) ?? "")}`]
    : [
        `  if its node falls silent, it waits for the grace period of ${spanText(grace.ms)}: ${why}`,
      ];
}

/** The failure that blocks the resource, if any. */
function blockingFailure(
  { blocked, failed, nodes }: ResourceReport,
  failures: readonly FailureReport[],
): FailureReport | undefined {
  if (blocked === null || !failed) return undefined;
  const here = failures.filter((each) => nodes.includes(each.node));
  return here.find((each) => each.operation === "stop") ?? here[0];
}

function blockedLines(
  { blocked }: ResourceReport,
  cause: FailureReport | undefined,
  status: StatusReport,
  paint: Paint,
): string[] {
  if (blocked === null) return [];
  const words = blocked.why === undefined ? undefined : blockedWords(blocked.why);
  const why = cause === undefined ? plain(words ?? blocked.reason) : failureLine(cause, status);
  const lines = [`  ${paint("red", "blocked")}: ${why}`];
  if (blocked.command === null) return lines;
  const once =
    blocked.why?.code === "NEVER_RAN"
      ? ", once you know that nothing of it runs"
      : cause === undefined
        ? ""
        : ", once the cause is fixed";
  return [...lines, `  ${paint("cyan", `→ ${plain(blocked.command)}`)}${once}`];
}

function failureLine(failure: FailureReport, status: StatusReport): string {
  const { operation, node, at, exitReason } = failure;
  const said = exitReason === null ? "" : ` (${exitReason})`;
  const when = `${clockText(at, status.at)}, ${agoText(at, status.at)}`;
  return plain(`${operation} on ${node} failed at ${when}: ${failureResult(failure)}${said}`);
}

function overrideLines({ status, rows }: Explained, paint: Paint): string[] {
  const names = new Set(rows.flatMap((row) => [row.id, row.resource, row.group, row.clone]));
  return status.overrides
    .filter((each) => names.has(each.target))
    .map(
      (each) =>
        `  ${overrideText(each)} (by ${plain(each.author)})  ${paint("cyan", `→ ${plain(overrideRemoval(each, status))}`)}`,
    );
}

/** A node's state, with the reason if it is offline or unclean. */
export function stateWords(node: NodeReport | undefined): string | undefined {
  if (node?.state !== "offline" && node?.state !== "unclean") return node?.state;
  const detail = nodeDetail(node);
  return detail === null ? node.state : `${node.state} (${detail})`;
}

function placementLines(placement: Placement, explained: Explained, paint: Paint): string[] {
  const scores = placement.scores.filter(
    (score) => explained.node === undefined || score.node === explained.node,
  );
  const { status, node } = explained;
  const stateOf = (name: string) => stateWords(status.nodes.find((each) => each.name === name));
  const { reason } =
    explained.report.changes.find(
      (row) => row.resource === placement.resource && row.blocked === true,
    ) ?? {};
  const words = placementWords(placement, stateOf, node, reason).map((line) => `  ${plain(line)}`);
  const why = [paint("bold", `Why ${plain(placement.resource)} is where it is`), ...words];
  const title = paint("bold", `Nodes for ${plain(placement.resource)}, best first`);
  if (scores.length === 0) return [...why, title, "  no node is considered"];
  return [
    ...why,
    title,
    ...scores.flatMap((each) => scoreLines(each, placement, stateOf, paint)),
    ...promotionScoreLines(placement, paint),
  ];
}
