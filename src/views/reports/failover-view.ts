import { spanText } from "../../core/span-text.ts";
import type {
  FailoverTime,
  FailoverTimes,
  StatusReport,
} from "../../model/reports/status-report.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain } from "../format/paint.ts";

/** The worst and the expected outage of each resource, with the part that takes most of it. */
export function failoverLines({ resources }: StatusReport, paint: Paint): string[] {
  const section = (title: string, field: "failover" | "worstFailover"): string[] => {
    const times = new Map(resources.map((row) => [row.resource, row[field]]));
    const rows = [...times].flatMap(([id, own]) => (own === undefined ? [] : [timesRow(id, own)]));
    return rows.length === 0 ? [] : ["", paint("bold", title), ...columns(rows, "  ")];
  };
  return [
    ...section("Down at worst, if every step runs into its timeout", "worstFailover"),
    ...section("Expected outage, by measured times", "failover"),
  ];
}

function timesRow(resource: string, { nodeLost, failed }: FailoverTimes): string[] {
  const whenFailed = `if it fails: ${failed ? timeText(failed) : "nothing monitors it"}`;
  return [plain(resource), `if its node is lost: ${timeText(nodeLost)}`, whenFailed];
}

function timeText({ ms, largest, parts }: FailoverTime): string {
  if (parts.length < 2) return `${spanText(ms)} (${largest})`;
  const most = parts.find(({ part }) => part === largest)?.ms ?? ms;
  return `${spanText(ms)} (${largest} ${spanText(most)})`;
}

/** Keeps the list within one screen. */
const TOLD_MAX = 12;

/** Lists worst-case outages computed from the definition's timeouts, longest first. */
export function longestFailovers(times: ReadonlyMap<string, FailoverTimes>): string[] {
  if (times.size === 0) return [];
  const worst = ({ nodeLost, failed }: FailoverTimes): number =>
    Math.max(nodeLost.ms, failed?.ms ?? 0);
  const told = [...times].sort(([, a], [, b]) => worst(b) - worst(a)).slice(0, TOLD_MAX);
  const rest = times.size - told.length;
  return [
    "down at worst, if every step runs into its timeout (a failover is usually much faster):",
    ...columns(
      told.map(([id, own]) => timesRow(id, own)),
      "  ",
    ),
    ...(rest > 0 ? [`  and ${rest} more: --json`] : []),
  ];
}
