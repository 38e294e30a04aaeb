import type { Millis, WallTime } from "../../core/units.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";

/** The number of entries that the status considers. */
export const TIMELINE_LOOK_BACK = 500;

const WINDOW_MS: Millis = 10 * 60_000;

/** The faults that count towards "keeps failing": those of the last minutes that no cleanup has followed. */
export function recentFaults(timeline: readonly TimelineEntry[], wall: WallTime): TimelineEntry[] {
  let faults: TimelineEntry[] = [];
  for (const entry of timeline) {
    const { phase, at, fact } = entry;
    if (phase === "fault" && wall - at < WINDOW_MS) faults.push(entry);
    if (fact?.code !== "CLEANED_UP") continue;
    faults = faults.filter(
      ({ resource = "", node }) =>
        !fact.resources.includes(resource) || (fact.node ?? node) !== node,
    );
  }
  return faults;
}
