import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import { mayBeLeft } from "../model/reports/incident-times.ts";

/** The operations that bring a resource into service on a node. */
const BEGINNINGS: readonly (string | undefined)[] = ["start", "promote"];

/**
 * The node faults that did not interrupt this resource: a daemon crashed and restarted before the
 * node was declared lost. The guardian may still have acted, or the machine may have rebooted, so a
 * fault counts as harmless only if its incident ended without starting the resource.
 */
export function harmlessCrashes(
  resource: string,
  timeline: readonly TimelineEntry[],
): ReadonlySet<TimelineEntry> {
  const incidents = new Map<string | undefined, TimelineEntry[]>();
  for (const entry of timeline) if (isRestart(entry)) incidents.set(entry.incident, []);
  for (const entry of timeline) incidents.get(entry.incident)?.push(entry);
  return new Set(
    [...incidents.values()].flatMap((entries) =>
      neededNothing(resource, entries) ? faultsOfRestarted(entries) : [],
    ),
  );
}

function isRestart({ fact }: TimelineEntry): boolean {
  return fact?.code === "NODE_LOST" && fact.reason === "restarted";
}

function neededNothing(id: string, incident: readonly TimelineEntry[]): boolean {
  const end = incident.findLast(({ phase }) => phase === "stable");
  if (end === undefined || mayBeLeft(id, end)) return false;
  return !incident.some(
    ({ resource, operation }) =>
      BEGINNINGS.includes(operation) && resource !== undefined && resourceIdOf(resource) === id,
  );
}

/** Excludes nodes that were also fenced or lost for another reason. */
function faultsOfRestarted(incident: readonly TimelineEntry[]): TimelineEntry[] {
  return incident.filter(({ phase, node, resource }) => {
    if (phase !== "fault" || resource !== undefined) return false;
    const losses = incident.filter(
      (each) => each.node === node && (each.phase === "detection" || each.phase === "fencing"),
    );
    return losses.length > 0 && losses.every(isRestart);
  });
}
