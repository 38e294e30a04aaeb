import type { WallTime } from "../core/units.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import {
  onsetOf,
  resolutionTimes,
  type ShownPhase,
  shownPhase,
} from "../model/reports/incident-times.ts";
import { withoutMinorityIncidents } from "./partition-incidents.ts";

/** A phase of an incident, from the previous entry to the phase's own entry. */
export interface IncidentPhase {
  readonly phase: ShownPhase;
  readonly from: WallTime;
  readonly to: WallTime;
}

export interface Incident {
  readonly id: string;
  readonly from: WallTime;
  /** Undefined if it is still open. */
  readonly to?: WallTime;
  /** The incident ended with a resource stopped or blocked. */
  readonly left: boolean;
  /** When no outage remained; undefined while one does. */
  readonly resolvedAt?: WallTime;
  /** Recovery took place on a node other than the faulty ones. */
  readonly isFailover: boolean;
  /** Contiguous and in order. Adjacent phases of the same kind are merged. */
  readonly phases: readonly IncidentPhase[];
  readonly entries: readonly TimelineEntry[];
}

/** The incidents whose first entry is still in the timeline, newest first. */
export function incidentsOf(timeline: readonly TimelineEntry[]): Incident[] {
  const byId = new Map<string, TimelineEntry[]>();
  for (const entry of withoutMinorityIncidents(timeline)) {
    if (entry.incident === undefined) continue;
    const entries = byId.get(entry.incident);
    if (entries === undefined) byId.set(entry.incident, [entry]);
    else entries.push(entry);
  }
  const resolved = resolutionTimes(timeline);
  return [...byId]
    .flatMap(([id, entries]) => incident(id, entries, resolved.get(id)) ?? [])
    .sort((a, b) => b.from - a.from);
}

function incident(
  id: string,
  unsorted: readonly TimelineEntry[],
  resolvedAt: WallTime | undefined,
): Incident | undefined {
  // The sort is stable, so simultaneous entries keep their recorded order.
  const entries = [...unsorted].sort((a, b) => a.at - b.at);
  const [first] = entries;
  if (first?.phase !== "fault") return undefined;
  const end = entries.findLast(({ phase }) => phase === "stable");
  const faulty = new Set(entries.flatMap(({ phase, node }) => (phase === "fault" ? node : [])));
  return {
    id,
    from: onsetOf(first),
    ...(end === undefined ? {} : { to: end.at }),
    left: end?.left === true,
    ...(resolvedAt !== undefined && { resolvedAt }),
    isFailover: entries.some(
      ({ phase, node }) => phase === "recovery" && node !== undefined && !faulty.has(node),
    ),
    phases: phasesOf(firstRecovery(entries)),
    entries,
  };
}

/** The steps up to the first rest. The incident of a flapping resource has many. */
function firstRecovery(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const steps = entries.filter(({ fact }, index) => index === 0 || fact?.code !== "OUTAGE");
  const next = steps.findIndex(
    ({ phase, isRepeated }, index) => index > 0 && phase === "fault" && isRepeated,
  );
  return next < 0 ? steps : steps.slice(0, next);
}

function phasesOf(entries: readonly TimelineEntry[]): IncidentPhase[] {
  const phases: IncidentPhase[] = [];
  const [first] = entries;
  if (first !== undefined && onsetOf(first) < first.at) {
    phases.push({ phase: "detection", from: onsetOf(first), to: first.at });
  }
  for (const [index, entry] of entries.slice(1).entries()) {
    const { at } = entry;
    const phase = shownPhase(entry);
    const last = phases.at(-1);
    if (last?.phase === phase) phases[phases.length - 1] = { ...last, to: at };
    else phases.push({ phase, from: entries[index]?.at ?? at, to: at });
  }
  return phases;
}
