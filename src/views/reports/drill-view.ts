import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { DrillRequest } from "../../model/definition/drill-result.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { IncidentSummary } from "../../monitoring/availability.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain } from "../format/paint.ts";
import { phasesText } from "./availability-view.ts";

/** One of the two moves of a drill, as it was measured. */
export interface DrillLeg {
  /** From the request until the cluster had settled. */
  readonly settledMs: Millis;
  readonly probes: readonly ProbedOutage[];
  readonly operations: readonly DrillOperation[];
  /** The phases of the incident, if the move caused one. */
  readonly phases?: IncidentSummary["phases"];
}

export interface ProbedOutage {
  readonly probe: string;
  /** The longest time between two answers. */
  readonly longestGapMs: Millis;
  /** Requests without an answer. */
  readonly lost: number;
}

export interface DrillOperation {
  readonly resource: string;
  readonly node: string;
  /** The time from the cluster's decision to the end of the operation. */
  readonly afterMs: Millis;
  readonly message: string;
}

/** The maximum number of operations to list. */
const OPERATIONS_MAX = 20;

/** Renders the measurements of one move. */
export function legView(title: string, leg: DrillLeg, paint: Paint): string[] {
  const operations = leg.operations.slice(0, OPERATIONS_MAX);
  const more = leg.operations.length - operations.length;
  const probes = leg.probes.map((each) => [plain(each.probe), outageText(each)]);
  const steps = operations.map(({ afterMs, message }) => [
    paint("dim", `+${spanText(afterMs)}`),
    plain(message),
  ]);
  return [
    `${paint("bold", title)}: settled after ${spanText(leg.settledMs)}`,
    ...(leg.phases === undefined ? [] : [`  ${phasesText(leg.phases)}`]),
    ...columns(probes, "  "),
    ...columns(steps, "  "),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
}

/** The warning shown before a hard drill. */
export function cutOffText(
  { node, forMs }: Extract<DrillRequest, { action: "cut-off" }>,
  { fencing }: StatusReport,
): string {
  const cut = `${node} is cut off from the other nodes for ${spanText(forMs)}, and stops its resources`;
  return fencing.enabled
    ? `${cut}; fencing may switch it off`
    : `${cut}; without fencing, a resource that stops slowly may run on two nodes meanwhile`;
}

/** A short summary of a move, for the timeline. */
export function legText({ probes, settledMs }: DrillLeg): string {
  if (probes.length === 0) return `settled after ${spanText(settledMs)}`;
  return probes.map((each) => `${each.probe}: ${outageText(each)}`).join("; ");
}

/** Probes run every 50 ms, so the gap is never shorter than that. */
function outageText({ longestGapMs }: ProbedOutage): string {
  return `at most ${spanText(longestGapMs)} without an answer`;
}
