import type { Millis, WallTime } from "../../core/units.ts";
import { RETRY_PREFIX, RETRY_VALUE } from "../../model/agents/internal-attributes.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { BACK_OFF_RESET_MS, type RetryMemory } from "./retry-schedule.ts";

interface NotedTry extends RetryMemory {
  readonly node: string;
  readonly name: string;
}

/** The order that records a retry. */
export function writeMemory(name: string, round: number, wall: WallTime) {
  const value = `${Math.min(round, 9_999)} ${wall}`;
  return { kind: "set-attribute", name: RETRY_PREFIX + name, value } as const;
}

/** The latest retry of a resource that any node has recorded. */
export function latestMemory(
  statuses: CollectedStatus,
  name: string,
  wall: WallTime,
): RetryMemory | undefined {
  const noted = notedTries(statuses, wall).filter((each) => each.name === RETRY_PREFIX + name);
  return noted.sort((a, b) => a.ageMs - b.ageMs)[0];
}

/** The retry records that have expired. */
export function outdatedMemories(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return notedTries(statuses, wall).filter(({ ageMs }) => ageMs > BACK_OFF_RESET_MS);
}

function notedTries(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return statuses.memberNames().flatMap((node) =>
    Object.entries(statuses.get(node)?.attributes ?? {}).flatMap(([name, value]) => {
      const found = name.startsWith(RETRY_PREFIX) ? RETRY_VALUE.exec(value) : null;
      if (found === null) return [];
      // The clocks of two DCs may differ.
      const ageMs: Millis = Math.max(0, wall - Number(found[2]));
      return [{ node, name, round: Number(found[1]), ageMs }];
    }),
  );
}
