import { spanText } from "../../core/span-text.ts";
import { clockText } from "../../core/time-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { onsetOf, shownPhase } from "../../model/reports/incident-times.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain, type Style } from "../format/paint.ts";

/**
 * Incidents and changes, oldest first, as one reads a log. An incident is one block: fault,
 * detection, decision, fencing, recovery, stable, each with the time since its beginning.
 */
export function timelineView(
  entries: readonly TimelineEntry[],
  now: WallTime,
  paint: Paint,
): string {
  if (entries.length === 0) return "nothing has happened yet\n";
  const blocks: string[] = [];
  const ends = new Map(entries.flatMap(({ ends, at }) => (ends === undefined ? [] : [[ends, at]])));
  let solvedAt: WallTime | undefined;
  for (const block of groupByIncident(entries)) {
    const [first] = block;
    if (first === undefined) continue;
    // Incidents that end together have one entry each; show only the first.
    if (first.ends !== undefined) {
      if (first.at === solvedAt) continue;
      solvedAt = first.at;
    }
    const lines =
      first.incident === undefined
        ? columns([[paint("dim", clockText(first.at, now)), entryText(first)]])
        : incidentLines(
            block,
            { first, endedAt: ends.get(first.incident) ?? rejoinedAt(block, entries) },
            now,
            paint,
          );
    blocks.push(lines.join("\n"));
  }
  const ridden = entries.flatMap(({ fact }) => (fact?.code === "INTERRUPTION" ? [fact.ms] : []));
  if (ridden.length > 0) {
    blocks.push(
      `interruptions ridden out: ${ridden.length}, the longest ${spanText(Math.max(...ridden))}`,
    );
  }
  return `${blocks.join("\n")}\n`;
}

/** A node that rode out an interruption did nothing about its incident, which therefore has no end of its own. */
function rejoinedAt(
  block: readonly TimelineEntry[],
  entries: readonly TimelineEntry[],
): WallTime | undefined {
  const last = block.at(-1);
  if (last?.phase !== "detection") return undefined;
  return entries.find(
    ({ fact, origin, at }) =>
      fact?.code === "INTERRUPTION" && origin === last.origin && at >= last.at,
  )?.at;
}

function groupByIncident(entries: readonly TimelineEntry[]): TimelineEntry[][] {
  const sorted = [...entries].sort((a, b) => a.at - b.at);
  const blocks: TimelineEntry[][] = [];
  const byIncident = new Map<string, TimelineEntry[]>();
  for (const entry of sorted) {
    const block = entry.incident === undefined ? undefined : byIncident.get(entry.incident);
    if (block !== undefined) block.push(entry);
    else {
      const started = [entry];
      blocks.push(started);
      if (entry.incident !== undefined) byIncident.set(entry.incident, started);
    }
  }
  return blocks;
}

interface IncidentSpan {
  readonly first: TimelineEntry;
  /** The time of full recovery, if it came after the incident's last entry. */
  readonly endedAt: WallTime | undefined;
}

function incidentLines(
  block: readonly TimelineEntry[],
  span: IncidentSpan,
  now: WallTime,
  paint: Paint,
): string[] {
  const { first } = span;
  const end = endText(block.at(-1) ?? first, span, paint);
  const head = `${paint("dim", clockText(onsetOf(first), now))}  ${paint("bold", `incident ${plain(first.incident ?? "")}`)}  ${end}`;
  const rows = block.map((entry) => [
    paint("dim", `+${spanText(entry.at - onsetOf(first))}`),
    paint(PHASE_STYLE[entry.phase], shownPhase(entry)),
    entryText(entry),
  ]);
  return [head, ...columns(rows, "    ")];
}

function endText(last: TimelineEntry, { first, endedAt }: IncidentSpan, paint: Paint): string {
  // The incident's first entry may be older than the entries shown.
  const after = (at: WallTime) =>
    first.phase === "fault"
      ? ` after ${spanText(at - onsetOf(first))}`
      : "; its beginning is not shown";
  if (last.phase === "stable" && last.left !== true) {
    return paint("green", `stable${after(last.at)}`);
  }
  if (endedAt !== undefined) return paint("green", `over${after(endedAt)}`);
  if (last.phase !== "stable") return paint("yellow", "not over yet");
  return paint("red", `at rest${after(last.at)}, but not all is well`);
}

function entryText(entry: TimelineEntry): string {
  const unnoticedMs = entry.at - onsetOf(entry);
  const bound = unnoticedMs > 0 ? ` (unnoticed for up to ${spanText(unnoticedMs)})` : "";
  return `${plain(entry.message)}${bound}`;
}

const PHASE_STYLE: Readonly<Record<TimelineEntry["phase"], Style>> = {
  fault: "red",
  detection: "yellow",
  decision: "cyan",
  fencing: "red",
  recovery: "cyan",
  stable: "green",
  change: "bold",
  note: "dim",
};
