import type { SummaryRow } from "../reports/plan.ts";
import type { FirstChanges } from "../reports/timeline-fact.ts";

/** The maximum number of changes listed in one line. */
const SHOWN = 10;

export function firstChanges(rows: readonly SummaryRow[]): FirstChanges {
  return { changes: rows.slice(0, SHOWN), more: Math.max(0, rows.length - SHOWN) };
}

/** Lists changes with their reasons: `start db on node1, stop web on node2 (no quorum), 3 more`. */
export function changesWords({ changes, more }: FirstChanges): string {
  return [...changes.map(changeWords), ...(more > 0 ? [`${more} more`] : [])].join(", ");
}

function changeWords(row: SummaryRow): string {
  const { resource, node, from, to, reason, blocked } = row;
  const action = row.action === "fence" && row.method === "on" ? "unfence" : row.action;
  const isMove = from !== undefined && to !== undefined && from !== to;
  const at = to ?? node ?? from;
  const place = isMove ? `from ${from} to ${to}` : at && resource ? `on ${at}` : at;
  const change = [action, resource, place].filter((word) => word !== undefined).join(" ");
  const remarks = [blocked === true ? "blocked" : undefined, reason];
  const remark = remarks.filter((each) => each !== undefined).join(": ");
  return remark === "" ? change : `${change} (${remark})`;
}
