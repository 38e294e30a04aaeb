import { recordOrder, reportsOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { BACK_OFF_RESET_MS, type RetryMemory } from "./retry-schedule.ts";

interface NotedTry extends RetryMemory {
  readonly node: string;
  readonly name: string;
  readonly resource: string;
}

/** The order that records a retry. */
export function writeMemory(name: string, round: number, wall: WallTime) {
  return {
    kind: "set-attribute",
    ...recordOrder(RECORDS.retry.of(name), { round, at: wall }),
  } as const;
}

/** The latest retry of a resource that any node has recorded. */
export function latestMemory(
  statuses: CollectedStatus,
  name: string,
  wall: WallTime,
): RetryMemory | undefined {
  const noted = notedTries(statuses, wall).filter(
    (each) => each.name === RECORDS.retry.of(name).name,
  );
  return noted.sort((a, b) => a.ageMs - b.ageMs)[0];
}

/** The retry records that have expired. */
export function outdatedMemories(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return notedTries(statuses, wall).filter(({ ageMs }) => ageMs > BACK_OFF_RESET_MS);
}

export function notedTries(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return statuses.memberNames().flatMap((node) =>
    reportsOf(statuses.get(node)?.attributes, RECORDS.retry).map(([key, { round, at }]) => {
      // The clocks of two DCs may differ.
      const ageMs: Millis = Math.max(0, wall - at);
      return { node, name: RECORDS.retry.of(key).name, resource: key.split("#")[0]!, round, ageMs };
    }),
  );
}
