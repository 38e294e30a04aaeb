import type { WallTime } from "../../core/units.ts";
import type { TimelineEntry } from "./control.ts";

export type ShownPhase = TimelineEntry["phase"] | "release";

/** Releases 0.1 and 0.2 drop entries of an unknown phase, so `release` is stored as `detection`. */
export function shownPhase({ phase, fact }: TimelineEntry): ShownPhase {
  return fact?.code === "RELEASE_AWAITED" ? "release" : phase;
}

/** The earliest time at which the event can have happened: for a failed monitor, the last good one. */
export function onsetOf({ at, fact }: Pick<TimelineEntry, "at" | "fact">): WallTime {
  return at - (fact?.code === "OPERATION_FAILED" ? (fact.unnoticedMs ?? 0) : 0);
}
