import type { WallTime } from "../core/units.ts";
import { TRANSIENT_MAX_MS } from "../health/report-facts.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import { outageKey, resolutionTimes } from "../model/reports/incident-times.ts";
import type { Outage } from "./outages.ts";

/** The outages that the DCs found in the status, by resource. Those that are still open end at `now`. */
export function recordedOutages(
  timeline: readonly TimelineEntry[],
  now: WallTime,
): Map<string, Outage[]> {
  const resolved = resolutionTimes(timeline);
  const restored = new Map(
    timeline.flatMap(({ fact, at }) =>
      fact?.code === "RESTORED" ? fact.outages.map((each) => [outageKey(each), at] as const) : [],
    ),
  );
  const found = new Map<string, Outage[]>();
  for (const { incident = "", outages = [] } of timeline) {
    for (const each of outages) {
      const to = restored.get(outageKey(each)) ?? resolved.get(incident) ?? now;
      found.set(each.name, [
        ...(found.get(each.name) ?? []),
        { from: each.since, to, isPlanned: false },
      ]);
    }
  }
  return found;
}

/**
 * Combines the recorded outages with the periods that follow from the operations. The status says whether
 * there was an outage; the operations say more exactly when it began.
 */
export function combineOutages(
  derived: readonly Outage[],
  recorded: readonly Outage[],
): readonly Outage[] {
  if (recorded.length === 0) return derived;
  const unplanned = derived.filter(({ isPlanned }) => !isPlanned);
  let planned = derived.filter(({ isPlanned }) => isPlanned);
  for (const { from, to } of recorded) {
    // A stop or a demotion that led to the outage is part of it.
    const cause = planned.find(
      (each) => each.from <= from && from < Math.min(each.to, each.from + TRANSIENT_MAX_MS),
    );
    const outage = { from: cause?.from ?? from, to, isPlanned: false };
    unplanned.push(outage);
    planned = planned.flatMap((each) => without(each, outage));
  }
  return [...union(unplanned), ...planned];
}

function without(period: Outage, cut: Outage): Outage[] {
  if (cut.to <= cut.from) return [period];
  const before = { ...period, to: Math.min(period.to, cut.from) };
  const after = { ...period, from: Math.max(period.from, cut.to) };
  return [before, after].filter(({ from, to }) => to > from);
}

function union(outages: readonly Outage[]): Outage[] {
  const merged: Outage[] = [];
  for (const each of outages.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || each.from > last.to) merged.push(each);
    else merged[merged.length - 1] = { ...last, to: Math.max(last.to, each.to) };
  }
  return merged;
}
