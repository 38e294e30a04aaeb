import type { LastDrill } from "../../model/definition/drill-result.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";

/** The last drill of each resource, ignoring skipped ones. */
export function lastDrills(timeline: readonly TimelineEntry[]): ReadonlyMap<string, LastDrill> {
  const last = new Map<string, LastDrill>();
  for (const { at, drill } of timeline) {
    if (drill === undefined || drill.outcome === "skipped") continue;
    for (const resource of drill.resources) last.set(resource, { at, outcome: drill.outcome });
  }
  return last;
}
