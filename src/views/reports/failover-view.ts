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
    ...section("Down at worst", "worstFailover"),
    ...section("Expected outage, by measured times", "failover"),
  ];
}

function timesRow(resource: string, { nodeLost, failed }: FailoverTimes): string[] {
  const whenFailed = failed ? `failed: ${timeText(failed)}` : "failed: nothing monitors it";
  return [plain(resource), `node lost: ${timeText(nodeLost)}`, whenFailed];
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
  const longest = [...times]
    .map(([id, { nodeLost, failed }]) => {
      const isFailure = failed !== undefined && failed.ms > nodeLost.ms;
      return isFailure
        ? { id, when: "when it fails", time: failed }
        : { id, when: "when its node is lost", time: nodeLost };
    })
    .sort((a, b) => b.time.ms - a.time.ms);
  const [worst] = longest;
  if (worst === undefined) return [];
  const first = `longest outage by the timeouts: ${plain(worst.id)}, ${worst.when}: ${timeText(worst.time)}`;
  if (longest.length === 1) return [first];
  const told = longest.slice(0, TOLD_MAX);
  const rows = told.flatMap(({ id }) => {
    const own = times.get(id);
    return own === undefined ? [] : [timesRow(id, own)];
  });
  const rest = longest.length - told.length;
  return [first, ...columns(rows, "  "), ...(rest > 0 ? [`  and ${rest} more: --json`] : [])];
}
