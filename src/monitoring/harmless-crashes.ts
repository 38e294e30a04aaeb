import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { TimelineEntry } from "../model/reports/control.ts";

/** After these a resource serves where it did not before. */
const BEGINNINGS: readonly (string | undefined)[] = ["start", "promote"];

/**
 * The faults of nodes that did not interrupt this resource: a daemon crashed, and the next one was heard before the
 * node was missed. Its guardian may have acted all the same, or the whole machine may have restarted. So the proof is
 * the incident, which has ended without any need to start the resource.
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

/** The end of an incident names only the first few of the things left undone. */
function mayBeLeft(id: string, { left, fact }: TimelineEntry): boolean {
  if (fact?.code !== "INCOMPLETE") return left === true;
  return fact.more > 0 || fact.left.some((each) => "resource" in each && each.resource === id);
}

/** Not those of a node that was also lost in another way, or fenced. */
function faultsOfRestarted(incident: readonly TimelineEntry[]): TimelineEntry[] {
  return incident.filter(({ phase, node, resource }) => {
    if (phase !== "fault" || resource !== undefined) return false;
    const losses = incident.filter(
      (each) => each.node === node && (each.phase === "detection" || each.phase === "fencing"),
    );
    return losses.length > 0 && losses.every(isRestart);
  });
}
