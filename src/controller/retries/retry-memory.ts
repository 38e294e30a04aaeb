import type { Millis, WallTime } from "../../core/units.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { FORGIVEN_MS, type RetryMemory } from "./retry-schedule.ts";

/** `retry-web`: how often `web` was tried again, and when last; kept on the node of that try. */
const PREFIX = "retry-";

const VALUE = /^(\d{1,4}) (\d{1,15})$/;

interface NotedTry extends RetryMemory {
  readonly node: string;
  readonly name: string;
}

/** The order that notes a try. */
export function writeMemory(name: string, round: number, wall: WallTime) {
  const value = `${Math.min(round, 9_999)} ${wall}`;
  return { kind: "set-attribute", name: PREFIX + name, value } as const;
}

/** The last try of a resource that any node remembers. */
export function latestMemory(
  statuses: CollectedStatus,
  name: string,
  wall: WallTime,
): RetryMemory | undefined {
  const noted = notedTries(statuses, wall).filter((each) => each.name === PREFIX + name);
  return noted.sort((a, b) => a.ageMs - b.ageMs)[0];
}

/** Memories that are of no use any more. */
export function outdatedMemories(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return notedTries(statuses, wall).filter(({ ageMs }) => ageMs > FORGIVEN_MS);
}

function notedTries(statuses: CollectedStatus, wall: WallTime): NotedTry[] {
  return statuses.memberNames().flatMap((node) =>
    Object.entries(statuses.get(node)?.attributes ?? {}).flatMap(([name, value]) => {
      const found = name.startsWith(PREFIX) ? VALUE.exec(value) : null;
      if (found === null) return [];
      // The clocks of two coordinators may differ.
      const ageMs: Millis = Math.max(0, wall - Number(found[2]));
      return [{ node, name, round: Number(found[1]), ageMs }];
    }),
  );
}
