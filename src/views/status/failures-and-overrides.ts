import { agoText, clockText, untilText } from "../../core/time-text.ts";
import type { WallTime } from "../../core/units.ts";
import { traceWords } from "../../model/cluster/agent-trace.ts";
import type { Override } from "../../model/cluster/cib.ts";
import type { ListedOverride, StatusReport } from "../../model/reports/status-report.ts";
import { failureResult } from "../../model/text/operation-words.ts";
import { overrideRemoval, overrideWords } from "../../model/text/override-words.ts";
import { type Paint, plain } from "../format/paint.ts";

/** One row per override: effect, author, reason, expiry, and the command that removes it. */
export function overrideRows(report: StatusReport, paint: Paint): string[][] {
  return report.overrides.map((override) => [
    overrideText(override),
    plain(`by ${override.author} ${agoText(override.at, report.at)}`),
    override.reason === undefined ? "" : plain(`“${override.reason}”`),
    [overrideProgress(override, report), expiryText(override, report.at)]
      .filter((part) => part !== "")
      .join(", "),
    paint("cyan", `→ ${plain(overrideRemoval(override, report))}`),
  ]);
}

/** One row per agent trace, in the columns of `overrideRows`. */
export function traceRows({ traces = [], at }: StatusReport, paint: Paint): string[][] {
  return traces.map((trace) => [
    plain(traceWords(trace)),
    plain(`by ${trace.author} ${agoText(trace.at, at)}`),
    trace.reason === undefined ? "" : plain(`“${trace.reason}”`),
    untilText(trace.expires, at),
    paint("cyan", `→ paceline resource trace ${plain(trace.resource)} off`),
  ]);
}

/** An override in words: `node1 is in standby`, `web is banned from node2`. */
export function overrideText(override: Override): string {
  return plain(overrideWords(override));
}

/** Says whether an override is stale, or where a resource runs that is asked to move. */
function overrideProgress(override: ListedOverride, report: StatusReport): string {
  if (override.isStale) return "has no effect: its target is no longer defined";
  if (override.kind !== "migrate") return "";
  const of = report.resources.filter(
    (each) =>
      [each.id, each.resource, each.group, each.clone].includes(override.target) &&
      (override.role !== "Promoted" || each.role === "Promoted"),
  );
  const nodes = [...new Set(of.flatMap((each) => each.nodes))];
  if (nodes.length === 0)
    return override.role === "Promoted" ? "none is promoted" : "it does not run";
  if (nodes.some((node) => node !== override.node)) return plain(`it is on ${nodes.join(", ")}`);
  return of.every((each) => each.nodes.length > 0) ? "it is there" : "only part of it is there";
}

function expiryText(override: Override, now: WallTime): string {
  return override.expires === undefined ? "" : untilText(override.expires, now);
}

/** One row per recent failure, with its exit reason and expiry. */
export function failureRows(report: StatusReport, paint: Paint): string[][] {
  return report.failures.map((failure) => [
    clockText(failure.at, report.at),
    plain(failure.resource),
    plain(`${failure.operation} on ${failure.node}`),
    paint("red", plain(failureResult(failure))),
    failure.exitReason === null ? "" : plain(failure.exitReason),
    paint(
      "dim",
      failure.clearsAt === null
        ? "kept until cleanup"
        : failure.clearsAt <= report.at
          ? "about to be forgotten"
          : `forgotten ${untilText(failure.clearsAt, report.at).replace("until", "at")}`,
    ),
  ]);
}
