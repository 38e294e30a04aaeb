import type { SummaryRow } from "../../model/reports/plan.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain, type Style } from "../format/paint.ts";

/** Renders planned changes, one line per resource or node. */
export function changesView(changes: readonly SummaryRow[], paint: Paint): string[] {
  const rows = changes.map((row) => {
    const [action, what, place, reason] = changeCells(row);
    return [paint(STYLES[row.action] ?? "cyan", action), what, place, paint("dim", reason)];
  });
  return [...columns(rows, "  "), ...(awaitsScores(changes) ? [LATER_PROMOTION] : [])];
}

const LATER_PROMOTION =
  "  then: a new instance is promoted once its agent allows that, and resources that need the primary start";

/** A promotable resource that replaces another has no promotion scores before it runs. */
function awaitsScores(changes: readonly SummaryRow[]): boolean {
  return (
    changes.some(({ action, fromRole }) => action === "stop" && fromRole === "Promoted") &&
    changes.some(({ action, toRole }) => action === "start" && toRole === "Unpromoted") &&
    changes.every(({ toRole }) => toRole !== "Promoted")
  );
}

/** The action, its target, its location and its reason. */
export function changeCells(row: SummaryRow): [string, string, string, string] {
  const reason = [row.blocked === true ? "BLOCKED" : "", row.reason ?? ""].join(" ").trim();
  return [row.action, plain(row.resource ?? row.node ?? ""), plain(placeText(row)), plain(reason)];
}

const STYLES: Readonly<Record<string, Style>> = {
  start: "green",
  stop: "yellow",
  move: "cyan",
  migrate: "cyan",
  promote: "green",
  demote: "yellow",
  restart: "yellow",
  recover: "yellow",
  fence: "red",
};

function placeText(row: SummaryRow): string {
  if (row.resource === undefined) return row.method ?? "";
  const { from, to, fromRole, toRole } = row;
  if (from !== undefined && to !== undefined && from !== to) return `${from} → ${to}`;
  const place = to ?? from ?? row.node;
  // The role after a start or stop is obvious.
  const roles =
    row.action !== "start" &&
    row.action !== "stop" &&
    fromRole !== undefined &&
    toRole !== undefined &&
    fromRole !== toRole
      ? ` (${fromRole} → ${toRole})`
      : "";
  return place === undefined ? roles.trim() : `on ${place}${roles}`;
}
