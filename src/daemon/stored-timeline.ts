import type { Logger } from "pino";
import type { WallTime } from "../core/units.ts";
import { type KeptTimeline, TimelineFile } from "../io/storage/timeline-file.ts";
import type { Driver } from "./driver.ts";

/** The timeline on disk, with the entries of previous daemons. */
export function openTimeline(
  stateDir: string,
  log: Logger,
): { readonly timeline: TimelineFile; readonly kept: KeptTimeline } {
  const warn = (message: string): void => log.warn({ event: "timeline" }, message);
  const timeline = new TimelineFile(stateDir, warn);
  return { timeline, kept: timeline.load(Date.now()) };
}

/** `isListed`: the run directory lists something that the previous daemon left running. */
export function reportDowntime(
  driver: Driver,
  kept: KeptTimeline,
  isListed: boolean,
  guardianReport: readonly string[],
): void {
  const since = downSince(kept, isListed, guardianReport);
  if (since !== undefined) driver.push({ kind: "was-down", since });
}

/**
 * The time at which this node's resources went down, if the previous daemon could not tell the other nodes. A
 * reboot deletes the list of started resources, and the guardian reports those that it had to stop.
 */
function downSince(
  { aliveUntil, hasEnded }: Pick<KeptTimeline, "aliveUntil" | "hasEnded">,
  isListed: boolean,
  guardianReport: readonly string[],
): WallTime | undefined {
  const isStopped = guardianReport.some((line) => /^\S+ (stopped|addresses-removed) /.test(line));
  return isStopped || !(hasEnded || isListed) ? aliveUntil : undefined;
}
