import type { TimelineEntry } from "./control.ts";
import { resourceOf } from "./incident-times.ts";

/** Entries kept: enough for months if little happens. */
export const TIMELINE_KEPT = 4_000;

/** One resource, service or check keeps this share of a full timeline, but at least a few incidents. */
const QUOTA = { share: 0.05, least: 20 };

/**
 * Chooses at most `limit` entries. The repetitions of one resource, service or check are dropped before any
 * other history, and then the oldest entries. The result maps each entry that is kept to its new form, oldest first.
 */
export function retain(
  entries: readonly TimelineEntry[],
  limit: number,
): Map<TimelineEntry, TimelineEntry> {
  const sorted = entries.toSorted((a, b) => a.at - b.at);
  const kept = new Map(sorted.map((entry) => [entry, entry]));
  const quota = Math.max(QUOTA.least, Math.floor(QUOTA.share * limit));
  for (const group of bySubject(sorted).sort((a, b) => b.length - a.length)) {
    const excess = Math.min(kept.size - limit, group.length - quota);
    if (excess <= 0) break;
    const cut = group.findIndex((entry, index) => index >= excess && beginsEpisode(entry));
    if (cut < 0) continue;
    const dropped = group.slice(0, cut);
    for (const entry of dropped) kept.delete(entry);
    const first = group[cut]!;
    const omits = new Set([...dropped.flatMap(resourcesIn), ...(first.omits ?? [])]);
    kept.set(first, { ...first, omits: [...omits] });
  }
  return new Map([...kept].slice(-limit));
}

/** All entries of an incident have the subject of its first one. */
function bySubject(sorted: readonly TimelineEntry[]): TimelineEntry[][] {
  const subjects = new Map<string, string | undefined>();
  const groups = new Map<string, TimelineEntry[]>();
  for (const entry of sorted) {
    const incident = entry.incident ?? entry.ends;
    if (incident !== undefined && !subjects.has(incident)) subjects.set(incident, subjectOf(entry));
    const subject = incident === undefined ? subjectOf(entry) : subjects.get(incident);
    if (subject === undefined) continue;
    if (!groups.has(subject)) groups.set(subject, []);
    groups.get(subject)!.push(entry);
  }
  return [...groups.values()];
}

function subjectOf(entry: TimelineEntry): string | undefined {
  const { fact } = entry;
  if (fact?.code === "CHECK_TURNED") return `check ${fact.check}`;
  if (fact?.code === "AGENT_WARNING") return `warnings of ${fact.resource}`;
  if (fact?.code === "RESTORED") return fact.outages[0]?.name;
  return fact !== undefined && "service" in fact ? `service ${fact.service}` : resourceOf(entry);
}

function beginsEpisode({ phase, incident, ends }: TimelineEntry): boolean {
  return phase === "fault" || (incident ?? ends) === undefined;
}

/** The resources whose availability can no longer be computed without the entry. */
function resourcesIn(entry: TimelineEntry): string[] {
  const { omits = [], outages = [], fact } = entry;
  if (fact?.code === "AGENT_WARNING") return [];
  const named = fact?.code === "RESTORED" ? fact.outages : outages;
  return [resourceOf(entry) ?? [], omits, named.map(({ name }) => name)].flat();
}
