import type { Millis, WallTime } from "../core/units.ts";
import { findProblems } from "../health/problems.ts";
import type { LastDrill } from "../model/definition/drill-result.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import { resourceOf } from "../model/reports/incident-times.ts";
import type {
  FencingDeviceReport,
  ResourceReport,
  StatusReport,
} from "../model/reports/status-report.ts";
import { isUnknown } from "../model/text/status-words.ts";
import { type Incident, type IncidentPhase, incidentsOf } from "./incidents.ts";
import { type Outage, type ServiceRecord, serviceRecord, serviceTimeline } from "./outages.ts";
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
  const timeline = usableEntries(told);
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
    resources: from === null ? [] : resourceRows(status, told, from),
    incidents: summaries,
    failovers: incidents.filter(({ isFailover }) => isFailover).length,
    meanRecoveryMs: recovered.length === 0 ? null : Math.round(sum(recovered) / recovered.length),
    fencingDevices: fencing.devices,
  };
}

function usableEntries(told: readonly TimelineEntry[]): readonly TimelineEntry[] {
  return withoutMinorityIncidents(withOperations(told));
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

/** The observed period and the outages of each primitive that has run or should run. */
export function serviceRecords(
  status: StatusReport,
  told: readonly TimelineEntry[],
): Map<string, ServiceRecord> {
  const records = new Map<string, ServiceRecord>();
  const timeline = usableEntries(told);
  if (timeline.length === 0) return records;
  const down = new Set(findProblems(status).flatMap((each) => each.down ?? []));
  const recorded = recordedOutages(timeline, status.at);
  const prepared = serviceTimeline(timeline);
  for (const [resource, rows] of byPrimitive(status.resources.filter(({ orphan }) => !orphan))) {
    const isMissed = down.has(resource) && !rows.some(isUnknown);
    const record = serviceRecord(rows, prepared, status.at, isMissed);
    if (record === undefined) continue;
    const outages = combineOutages(record.outages, recorded.get(resource) ?? []);
    records.set(resource, { from: record.from, outages });
  }
  return records;
}

export function byPrimitive(rows: readonly ResourceReport[]): Map<string, ResourceReport[]> {
  const groups = new Map<string, ResourceReport[]>();
  for (const row of rows) groups.set(row.resource, [...(groups.get(row.resource) ?? []), row]);
  return groups;
}

/** The part of a record from that time until `now`. */
export function recordSince(record: ServiceRecord, since: WallTime, now: WallTime): ServiceRecord {
  const from = Math.min(now, Math.max(since, record.from));
  const outages = record.outages
    .map((each) => ({ ...each, from: Math.max(each.from, from) }))
    .filter((each) => each.to > each.from);
  return { from, outages };
}

export function figuresOf(
  { from, outages }: ServiceRecord,
  now: WallTime,
): Omit<ResourceAvailability, "resource" | "lastDrill"> {
  const faults = outages.filter(({ isPlanned }) => !isPlanned);
  const downMs = spanOf(faults);
  return {
    from,
    availability: now === from ? 1 : 1 - downMs / (now - from),
    downMs,
    outages: faults.length,
    plannedMs: spanOf(outages.filter(({ isPlanned }) => isPlanned)),
  };
}

function resourceRows(
  status: StatusReport,
  told: readonly TimelineEntry[],
  from: WallTime,
): ResourceAvailability[] {
  const rows = byPrimitive(status.resources);
  return [...serviceRecords(status, told)].map(([resource, record]) => ({
    resource,
    ...figuresOf(recordSince(record, from, status.at), status.at),
    lastDrill: rows.get(resource)?.find((row) => row.lastDrill !== undefined)?.lastDrill ?? null,
  }));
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
