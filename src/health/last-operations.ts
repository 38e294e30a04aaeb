import type { WallTime } from "../core/units.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import type { TimelineFact } from "../model/reports/timeline-fact.ts";

/** The last operation that changed the state of any instance of a primitive. */
export interface LastOperation {
  readonly node: string;
  /** Present if it was a stop. */
  readonly stoppedAt?: WallTime;
  /** Its node was leaving the cluster. */
  readonly isLeaving: boolean;
  /** Nothing has happened since that could end a planned stop, or cause one. */
  readonly isUndisturbed: boolean;
}

const DISTURBANCES: ReadonlySet<TimelineFact["code"]> = new Set([
  ...(["OVERRIDE_REMOVED", "OVERRIDE_EXPIRED", "DEFINITION_APPLIED", "TICKET_SET"] as const),
  ...(["NODE_LEFT", "NODE_BACK"] as const),
]);

/** Reads them from the timeline, which outlasts a DC. The entries must be sorted, oldest first. */
export function lastOperations(timeline: readonly TimelineEntry[]): Map<string, LastOperation> {
  const found = new Map<string, LastOperation>();
  let isUndisturbed = true;
  for (const { at, fact } of timeline.toReversed()) {
    if (fact !== undefined && DISTURBANCES.has(fact.code)) isUndisturbed = false;
    if (fact?.code !== "OPERATION_DONE" || found.has(resourceIdOf(fact.resource))) continue;
    const { resource, node, operation, isLeaving = false } = fact;
    const stop = operation === "stop" && { stoppedAt: at };
    found.set(resourceIdOf(resource), { node, ...stop, isLeaving, isUndisturbed });
  }
  return found;
}
