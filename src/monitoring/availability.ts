import type { Millis, WallTime } from "../core/units.ts";
import { findProblems } from "../health/problems.ts";
import type { LastDrill } from "../model/definition/drill-result.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import { resourceOf } from "../model/reports/incident-times.ts";
import type { FencingDeviceReport, StatusReport } from "../model/reports/status-report.ts";
import { isUnknown } from "../model/text/status-words.ts";
import { type Incident, type IncidentPhase, incidentsOf } from "./incidents.ts";
import { type Outage, serviceRecord } from "./outages.ts";
import { withoutMinorityIncidents } from "./partition-incidents.ts";
import { combineOutages, recordedOutages } from "./recorded-outages.ts";

/** The output of `paceline report --json`. Fields may be added, but never renamed. */
export interface AvailabilityReport {
  readonly cluster: string;
  readonly at: WallTime;
  /** The start of the reported period; null if the timeline is empty. */
  readonly from: WallTime | null;
  /** The time of the first recorded entry; null if there is none. */
  readonly recordedFrom: WallTime | null;
  /** False if the timeline does not reach back as far as was asked. */
  readonly isWhole: boolean;
  readonly resources: readonly ResourceAvailability[];
  /** Newest first. */
  readonly incidents: readonly IncidentSummary[];
  readonly failovers: number;
  /** The mean duration of resolved incidents, without those of flapping resources; null if there were none. */
  readonly meanRecoveryMs: Millis | null;
  readonly fencingDevices: readonly FencingDeviceReport[];
}

/** The availability of one resource. A clone's instances count together. */
export interface ResourceAvailability {
  readonly resource: string;
  /** When the record of this resource begins. */
  readonly from: WallTime;
  /** The fraction of that period, from 0 to 1, without an unplanned outage. */
  readonly availability: number;
  /** Unplanned downtime. */
  readonly downMs: Millis;
  readonly outages: number;
  /** Downtime from deliberate stops and moves. */
  readonly plannedMs: Millis;
  /** Null if none is on record. */
  readonly lastDrill: LastDrill | null;
}

export interface IncidentSummary {
  readonly id: string;
  readonly from: WallTime;
  /** Null while the incident is open. */
  readonly tookMs: Millis | null;
  /** The incident ended with a resource stopped or blocked. */
  readonly left: boolean;
  /** The time until no outage remained; null while one does. */
  readonly resolvedMs: Millis | null;
  /** The resource that failed first; null for a node or a service. */
  readonly resource: string | null;
  /** The further failures of a flapping resource. */
  readonly repeats: number;
  /** Another node took over. */
  readonly isFailover: boolean;
  /** The message of the first entry. */
  readonly fault: string;
  /** The total time of each phase, in order of first occurrence. */
  readonly phases: readonly { readonly phase: IncidentPhase["phase"]; readonly ms: Millis }[];
}

/** Entries to ask for: more than a daemon keeps. */
export const WHOLE_TIMELINE = 10_000;

/** Computes each resource's availability and the failover times since `since`. */
export function availabilityReport(
  status: StatusReport,
  told: readonly TimelineEntry[],
  since: WallTime,
): AvailabilityReport {
  const { cluster, at, fencing } = status;
  const timeline = withoutMinorityIncidents(withOperations(told));
  const first = timeline.length === 0 ? undefined : Math.min(...timeline.map((each) => each.at));
  const from = first === undefined ? null : Math.min(at, Math.max(first, since));
  const incidents = incidentsOf(timeline).filter((each) => (each.resolvedAt ?? at) > since);
  const summaries = incidents.map(summaryOf);
  const recovered = summaries.flatMap(({ resolvedMs, repeats }) =>
    repeats > 0 ? [] : (resolvedMs ?? []),
  );
  return {
    ...{ cluster, at, from },
    recordedFrom: first ?? null,
    isWhole: first !== undefined && first <= since,
    resources: from === null ? [] : resourceRows(status, timeline, from),
    incidents: summaries,
    failovers: incidents.filter(({ isFailover }) => isFailover).length,
    meanRecoveryMs: recovered.length === 0 ? null : Math.round(sum(recovered) / recovered.length),
    fencingDevices: fencing.devices,
  };
}

/**
 * Entries from an older DC do not name the operation. Drops everything up to the last such entry.
 */
function withOperations(timeline: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const unclear = timeline.filter(
    ({ phase, resource, operation }) =>
      resource !== undefined && operation === undefined && OF_AGENTS.includes(phase),
  );
  const last = Math.max(...unclear.map(({ at }) => at));
  return timeline.filter(({ at }) => at > last);
}

const OF_AGENTS: readonly TimelineEntry["phase"][] = ["fault", "recovery", "change"];

function resourceRows(
  status: StatusReport,
  timeline: readonly TimelineEntry[],
  from: WallTime,
): ResourceAvailability[] {
  const { resources: reports, at: now } = status;
  const down = new Set(findProblems(status).flatMap((each) => each.down ?? []));
  const recorded = recordedOutages(timeline, now);
  const ids = new Set(reports.filter(({ orphan }) => !orphan).map(({ resource }) => resource));
  return [...ids].flatMap((resource) => {
    const rows = reports.filter((row) => row.resource === resource && !row.orphan);
    const knownFrom = timeline.findLast(({ omits }) => omits?.includes(resource))?.at;
    const known = knownFrom === undefined ? timeline : timeline.filter(({ at }) => at >= knownFrom);
    const record = serviceRecord(rows, known, now, down.has(resource) && !rows.some(isUnknown));
    if (record === undefined) return [];
    const begin = Math.min(now, Math.max(from, record.from));
    const within = combineOutages(record.outages, recorded.get(resource) ?? [])
      .map((each) => ({ ...each, from: Math.max(each.from, begin) }))
      .filter((each) => each.to > each.from);
    const faults = within.filter(({ isPlanned }) => !isPlanned);
    const downMs = spanOf(faults);
    return {
      resource,
      from: begin,
      availability: now === begin ? 1 : 1 - downMs / (now - begin),
      downMs,
      outages: faults.length,
      plannedMs: spanOf(within.filter(({ isPlanned }) => isPlanned)),
      lastDrill: rows.find((row) => row.lastDrill !== undefined)?.lastDrill ?? null,
    };
  });
}

function spanOf(outages: readonly Outage[]): Millis {
  return sum(outages.map(({ from, to }) => to - from));
}

export function summaryOf({
  id,
  from,
  to,
  left,
  resolvedAt,
  isFailover,
  phases,
  entries,
}: Incident): IncidentSummary {
  const spans = new Map<IncidentPhase["phase"], Millis>();
  for (const { phase, from: begun, to: ended } of phases) {
    spans.set(phase, (spans.get(phase) ?? 0) + ended - begun);
  }
  return {
    ...{ id, from, tookMs: to === undefined ? null : to - from, left, isFailover },
    resolvedMs: resolvedAt === undefined ? null : resolvedAt - from,
    resource: resourceOf(entries[0] ?? {}) ?? null,
    repeats: entries.slice(1).filter(({ phase, isRepeated }) => phase === "fault" && isRepeated)
      .length,
    fault: entries[0]?.message ?? "",
    phases: [...spans].map(([phase, ms]) => ({ phase, ms })),
  };
}

function sum(spans: readonly Millis[]): Millis {
  return spans.reduce((total, each) => total + each, 0);
}
