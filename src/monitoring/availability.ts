import type { Millis, WallTime } from "../core/units.ts";
import type { LastDrill } from "../model/definition/drill-result.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import type {
  FencingDeviceReport,
  ResourceReport,
  StatusReport,
} from "../model/reports/status-report.ts";
import { type Incident, type IncidentPhase, incidentsOf } from "./incidents.ts";
import { type Outage, serviceRecord } from "./outages.ts";
import { toldOnce } from "./partition-incidents.ts";

/** What `paceline report --json` prints: fields are added, never renamed. */
export interface AvailabilityReport {
  readonly cluster: string;
  readonly at: WallTime;
  /** The figures are of the time from then on; null: the timeline is empty, and nothing is known. */
  readonly from: WallTime | null;
  /** Since then anything is recorded at all; null: nothing is. */
  readonly recordedFrom: WallTime | null;
  /** False: the timeline does not reach back as far as was asked. */
  readonly isWhole: boolean;
  readonly resources: readonly ResourceAvailability[];
  /** Newest first. */
  readonly incidents: readonly IncidentSummary[];
  readonly failovers: number;
  /** Of the incidents that ended well; null: there was none. */
  readonly meanRecoveryMs: Millis | null;
  readonly fencingDevices: readonly FencingDeviceReport[];
}

/** Of a clone all instances together. */
export interface ResourceAvailability {
  readonly resource: string;
  /** When the record of this resource begins. */
  readonly from: WallTime;
  /** Share of that time, of 1, in which it was not down by a fault. */
  readonly availability: number;
  /** Down by faults. */
  readonly downMs: Millis;
  readonly outages: number;
  /** Stopped or moved on purpose. */
  readonly plannedMs: Millis;
  /** Null: none is on record. */
  readonly lastDrill: LastDrill | null;
}

export interface IncidentSummary {
  readonly id: string;
  readonly from: WallTime;
  /** Null: it is not over. */
  readonly tookMs: Millis | null;
  /** It ended with something that does not run, or is blocked. */
  readonly left: boolean;
  /** Another node took over. */
  readonly isFailover: boolean;
  /** What it began with. */
  readonly fault: string;
  /** In the order in which they came; each phase once. */
  readonly phases: readonly { readonly phase: IncidentPhase["phase"]; readonly ms: Millis }[];
}

/** Entries to ask for: more than a daemon keeps. */
export const WHOLE_TIMELINE = 10_000;

/** How available each resource was since a time, and what the failovers took. */
export function availabilityReport(
  { cluster, at, resources, fencing }: StatusReport,
  told: readonly TimelineEntry[],
  since: WallTime,
): AvailabilityReport {
  const timeline = toldOnce(withOperations(told));
  const first = timeline.length === 0 ? undefined : Math.min(...timeline.map((each) => each.at));
  const from = first === undefined ? null : Math.min(at, Math.max(first, since));
  const incidents = incidentsOf(timeline).filter((each) => (each.to ?? at) > since);
  const recovered = incidents.flatMap(({ from: begun, to, left }) =>
    to === undefined || left ? [] : [to - begun],
  );
  return {
    ...{ cluster, at, from },
    recordedFrom: first ?? null,
    isWhole: first !== undefined && first <= since,
    resources: from === null ? [] : resourceRows(resources, timeline, from, at),
    incidents: incidents.map(summaryOf),
    failovers: incidents.filter(({ isFailover }) => isFailover).length,
    meanRecoveryMs: recovered.length === 0 ? null : Math.round(sum(recovered) / recovered.length),
    fencingDevices: fencing.devices,
  };
}

/** What an older DC recorded does not say what agents did: all until its last entry of that kind goes. */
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
  reports: readonly ResourceReport[],
  timeline: readonly TimelineEntry[],
  from: WallTime,
  now: WallTime,
): ResourceAvailability[] {
  const ids = new Set(reports.filter(({ orphan }) => !orphan).map(({ resource }) => resource));
  return [...ids].flatMap((resource) => {
    const rows = reports.filter((row) => row.resource === resource && !row.orphan);
    const record = serviceRecord(rows, timeline, now);
    if (record === undefined) return [];
    const begin = Math.min(now, Math.max(from, record.from));
    const within = record.outages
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
    fault: entries[0]?.message ?? "",
    phases: [...spans].map(([phase, ms]) => ({ phase, ms })),
  };
}

function sum(spans: readonly Millis[]): Millis {
  return spans.reduce((total, each) => total + each, 0);
}
