import type { Millis, WallTime } from "../core/units.ts";
import type { TimelineEntry } from "../model/reports/control.ts";

/** Both sides of a partition detect it within this time of each other. */
const NEAR_MS: Millis = 60_000;

/**
 * Both sides of a partition record an incident. Keeps only that of the quorate side, because the
 * other would count resources as down that kept running.
 */
export function withoutMinorityIncidents(
  timeline: readonly TimelineEntry[],
): readonly TimelineEntry[] {
  const begun = new Map<string, { readonly at: WallTime; readonly by: string | undefined }>();
  for (const { incident, lacksQuorum, at, origin } of timeline) {
    if (incident === undefined || lacksQuorum !== true || begun.has(incident)) continue;
    begun.set(incident, { at, by: origin?.split("/")[0] });
  }
  if (begun.size === 0) return timeline;
  const missed = timeline.filter(
    ({ phase, resource, incident = "" }) =>
      phase === "fault" && resource === undefined && !begun.has(incident),
  );
  const isOfCutOff = (incident: string): boolean => {
    const { at = 0, by } = begun.get(incident) ?? {};
    return missed.some((each) => each.node === by && Math.abs(each.at - at) <= NEAR_MS);
  };
  const dropped = new Set([...begun.keys()].filter(isOfCutOff));
  return timeline.filter(({ incident = "" }) => !dropped.has(incident));
}
