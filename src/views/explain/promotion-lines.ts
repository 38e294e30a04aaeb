import { findProblems } from "../../health/problems.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { listLines } from "../format/list-lines.ts";
import { type Paint, plain } from "../format/paint.ts";
import { replicationNotes } from "../status/replication-text.ts";

/**
 * Shows what the agents report about promotable clones: the explained ones, and those without a primary if an
 * explained resource is stopped, since it may be waiting for one.
 */
export function promotionLines(
  rows: readonly ResourceReport[],
  status: StatusReport,
  paint: Paint,
): string[] {
  const problems = findProblems(status);
  const unpromoted = problems.flatMap(({ code, resource }) =>
    code === "NO_PRIMARY" ? (resource ?? []) : [],
  );
  const own = rows.flatMap(({ clone, promotable }) => (promotable ? (clone ?? []) : []));
  const isWaiting = rows.some(
    ({ role, targetRole, promotable }) =>
      !promotable && role === "Stopped" && targetRole !== "Stopped",
  );
  return [...new Set([...own, ...(isWaiting ? unpromoted : [])])].flatMap((clone) => {
    const instances = status.resources.filter((row) => row.clone === clone && row.nodes.length > 0);
    const hasPrimary = !unpromoted.includes(clone);
    if (hasPrimary && instances.every(({ replication }) => replication === undefined)) return [];
    const lines = instances.flatMap((row) => [
      `  ${plain(instanceText(row, status))}`,
      ...problems
        .filter((each) => each.code === "AGENT_MESSAGE" && each.rows?.includes(row))
        .flatMap(({ text, help = "" }) => [
          ...listLines(text, "    ", "      "),
          `    ${paint("cyan", `→ ${plain(help)}`)}`,
        ]),
    ]);
    const title = hasPrimary ? `Replication of ${clone}` : `No instance of ${clone} is promoted`;
    return ["", paint("bold", plain(title)), ...lines];
  });
}

function instanceText(row: ResourceReport, { nodes }: StatusReport): string {
  const attributes = nodes.find(({ name }) => row.nodes.includes(name))?.attributes;
  const score = attributes?.[`master-${row.id}`] ?? attributes?.[`master-${row.resource}`];
  const scoreText = score === undefined ? "no promotion score" : `promotion score ${score}`;
  return `${row.nodes.join(", ")}: ${[row.role, ...replicationNotes(row), scoreText].join(", ")}`;
}
