import { countText } from "../../core/count-text.ts";
import { spanText } from "../../core/span-text.ts";
import { agoText, clockText } from "../../core/time-text.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type {
  AvailabilityReport,
  IncidentSummary,
  ResourceAvailability,
} from "../../monitoring/availability.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain } from "../format/paint.ts";

/** A heading with its rows, for a terminal and for a page alike. */
export interface ReportSection {
  readonly title: string;
  readonly rows: readonly (readonly string[])[];
}

/** Renders `paceline report` for the terminal. */
export function availabilityView(report: AvailabilityReport, paint: Paint): string {
  const lines = [
    `${paint("bold", plain(report.cluster))}: ${coverage(report)}`,
    ...sectionsOf(report).flatMap(({ title, rows }) => [
      "",
      paint("bold", title),
      ...columns(rows, "  "),
    ]),
  ];
  return `${lines.join("\n")}\n`;
}

/** Describes the period that the report covers. */
export function coverage({ at, from, recordedFrom, isWhole }: AvailabilityReport): string {
  if (from === null) return "nothing has been recorded yet";
  const span = `the last ${spanText(at - from)}, since ${clockText(from, at)}`;
  if (!isWhole) return `${span}; the timeline does not reach back further`;
  return recordedFrom === null ? span : `${span}; recorded since ${clockText(recordedFrom, at)}`;
}

export function sectionsOf(report: AvailabilityReport): ReportSection[] {
  const { resources, incidents, fencingDevices, at, from } = report;
  // Mention missing drills only if the cluster uses drills.
  const missing = resources.some(({ lastDrill }) => lastDrill !== null) ? "never drilled" : "";
  const sections = [
    {
      title: "Availability",
      rows: resources.map((row) => resourceRow(row, at, from ?? at, missing)),
    },
    { title: incidentTitle(report), rows: incidentRows(incidents, at) },
    {
      title: "Fence devices",
      rows: fencingDevices.map(({ name, agent, lastCheck }) => [
        plain(name),
        plain(agent),
        lastCheck === null
          ? "not checked yet"
          : `${lastCheck.ok ? "answered" : "FAILED"} ${agoText(lastCheck.at, at)}`,
        lastCheck === null || lastCheck.ok ? "" : plain(lastCheck.detail),
      ]),
    },
  ];
  return sections.filter(({ rows }) => rows.length > 0);
}

/** The time allowed for a new cluster to start all its resources. */
const BEGINNING_MS: Millis = 60_000;

function resourceRow(
  row: ResourceAvailability,
  at: WallTime,
  from: WallTime,
  missing: string,
): string[] {
  const { resource, availability, downMs, outages, plannedMs, lastDrill } = row;
  const times = outages === 1 ? "once" : `${outages} times`;
  return [
    plain(resource),
    shareText(availability),
    outages === 0 ? "never down" : `down ${times}, for ${spanText(downMs)}`,
    plannedMs === 0 ? "" : `stopped or moved on purpose for ${spanText(plannedMs)}`,
    lastDrill === null
      ? missing
      : `${lastDrill.outcome === "passed" ? "drilled" : "drill failed"} ${agoText(lastDrill.at, at)}`,
    row.from > from + BEGINNING_MS ? `known since ${clockText(row.from, at)}` : "",
  ];
}

/**
 * Formats a percentage with all its leading nines and the digits after them. Only zero downtime
 * shows as 100 %.
 */
export function shareText(share: number): string {
  const missing = (1 - share) * 100;
  if (missing <= 0) return "100 %";
  const digits = Math.min(7, Math.max(1, 1 - Math.floor(Math.log10(missing) + 1e-9)));
  // Round the downtime up, ignoring floating-point error.
  const units = Math.ceil(missing * 10 ** digits - 1e-6);
  return `${(100 - units / 10 ** digits).toFixed(digits)} %`;
}

function incidentTitle({ incidents, failovers, meanRecoveryMs }: AvailabilityReport): string {
  const others = incidents.length - failovers;
  const counts = [
    countText(failovers, "failover"),
    ...(others === 0 ? [] : [countText(others, "other incident")]),
  ];
  const mean =
    meanRecoveryMs === null ? "" : `; recovered after ${spanText(meanRecoveryMs)} on average`;
  return `${counts.join(", ")}${mean}`;
}

/** The incidents that are listed for one resource or node. One row counts the earlier ones. */
const ALIKE_SHOWN = 5;

function incidentRows(incidents: readonly IncidentSummary[], at: WallTime): string[][] {
  const causeOf = ({ resource, fault }: IncidentSummary): string => resource ?? fault;
  const counts = new Map<string, number>();
  return incidents.flatMap((incident) => {
    const cause = causeOf(incident);
    const count = (counts.get(cause) ?? 0) + 1;
    counts.set(cause, count);
    if (count <= ALIKE_SHOWN) return [incidentRow(incident, at)];
    if (count > ALIKE_SHOWN + 1) return [];
    const rest = incidents.filter((each) => causeOf(each) === cause).slice(ALIKE_SHOWN);
    const text = `${plain(cause)}: ${countText(rest.length, "more incident")} since ${clockText(rest.at(-1)!.from, at)}`;
    return [[clockText(incident.from, at), "", "", text, ""]];
  });
}

function incidentRow(
  { from, tookMs, resolvedMs, repeats, isFailover, fault, phases }: IncidentSummary,
  at: WallTime,
): string[] {
  const open = tookMs === null ? "not over yet" : "not over yet, recovery incomplete";
  return [
    clockText(from, at),
    resolvedMs === null ? open : spanText(resolvedMs),
    isFailover ? "failover" : "in place",
    `${plain(fault)}${repeats === 0 ? "" : `, and ${countText(repeats, "more failure")}`}`,
    phasesText(phases),
  ];
}

export function phasesText(phases: IncidentSummary["phases"]): string {
  return phases
    .filter(({ ms }) => ms > 0)
    .map(({ phase, ms }) => `${PHASE_NAMES[phase] ?? phase} ${spanText(ms)}`)
    .join(", ");
}

const PHASE_NAMES: Readonly<Record<string, string>> = { stable: "settling" };
