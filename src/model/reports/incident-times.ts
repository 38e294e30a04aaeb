import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../definition/instance-id.ts";
import type { TimelineEntry } from "./control.ts";
import type { RecordedOutage } from "./timeline-fact.ts";

export type ShownPhase = TimelineEntry["phase"] | "release";

/** Releases 0.1 and 0.2 drop entries of an unknown phase, so `release` is stored as `detection`. */
export function shownPhase({ phase, fact }: TimelineEntry): ShownPhase {
  return fact?.code === "RELEASE_AWAITED" ? "release" : phase;
}

/** The earliest time at which the event can have happened: for a failed monitor, the last good one. */
export function onsetOf({ at, fact }: Pick<TimelineEntry, "at" | "fact">): WallTime {
  return at - (fact?.code === "OPERATION_FAILED" ? (fact.unnoticedMs ?? 0) : 0);
}

/** Whether the entry shows that a DC handled its incident, which has therefore been reported. */
export function isHandled({ incident, phase, fact }: TimelineEntry): boolean {
  if (incident === undefined) return false;
  return fact?.code === "OUTAGE" || (phase !== "fault" && phase !== "detection");
}

export function outageKey({ name, since }: RecordedOutage): string {
  return `${name} ${since}`;
}

/** The time at which each incident was resolved. */
export function resolutionTimes(timeline: readonly TimelineEntry[]): Map<string, WallTime> {
  const times = new Map<string, WallTime>();
  for (const { at, ends, incident, phase, left } of timeline) {
    const id = phase === "stable" && left !== true ? incident : ends;
    if (id !== undefined && !times.has(id)) times.set(id, at);
  }
  return times;
}

/** The primitive that an entry is mainly about, if any. */
export function resourceOf({
  resource,
  fact,
}: Pick<TimelineEntry, "resource" | "fact">): string | undefined {
  const first =
    fact?.code === "OUTAGE" ? fact.left[0] : fact?.code === "DECIDED" ? fact.changes[0] : undefined;
  const id = resource ?? (first !== undefined && "resource" in first ? first.resource : undefined);
  return id === undefined ? undefined : resourceIdOf(id);
}

/** The end of an incident names only the first few of the things left undone. */
export function mayBeLeft(id: string, { left, fact }: TimelineEntry): boolean {
  if (fact?.code !== "INCOMPLETE") return left === true;
  return (
    fact.more > 0 ||
    fact.left.some((each) => "resource" in each && resourceIdOf(each.resource ?? "") === id)
  );
}
