import { type Random, SeededRandom } from "../../src/core/random.ts";
import { drawOutage } from "../operator/outage-events.ts";
import { drawDatabaseRound } from "./databases/database-rounds.ts";
import type { DrillOptions } from "./drill.ts";
import type { DrillKind } from "./drill-kinds.ts";
import { nodeNames } from "./safety/safety-definition.ts";

export interface Campaign {
  readonly kinds: readonly DrillKind[];
  readonly firstSeed: number;
  readonly roundsEach: number;
}

/** The clusters for a number of rounds. */
export function planRounds(
  { kinds, firstSeed, roundsEach }: Campaign,
  rounds: number,
): DrillOptions[] {
  return Array.from({ length: Math.ceil(rounds / roundsEach) }, (_, index) => {
    const seed = firstSeed + index;
    return { kind: kinds[seed % kinds.length]!, seed, rounds: roundsEach };
  });
}

/** The clusters for at least so many of the operator's or the DBA's events. Pairs and larger clusters get half each. */
export function planEvents(
  { kinds, firstSeed, roundsEach }: Campaign,
  events: number,
): DrillOptions[] {
  const groups = [
    kinds.filter(({ nodes }) => nodes === 2),
    kinds.filter(({ nodes }) => nodes > 2),
  ].filter((group) => group.length > 0);
  const plan: DrillOptions[] = [];
  for (const group of groups) {
    let missing = events / groups.length;
    while (missing > 0) {
      const seed = firstSeed + plan.length;
      const kind = group[seed % group.length]!;
      const random = new SeededRandom(seed);
      let rounds = 0;
      for (; rounds < roundsEach && missing > 0; rounds++) {
        missing -= eventsInRound(kind, random);
      }
      plan.push({ kind, seed, rounds });
    }
  }
  // Larger clusters have longer outages, and so begin first.
  return plan.sort((a, b) => b.kind.nodes - a.kind.nodes);
}

function eventsInRound(kind: DrillKind, random: Random): number {
  if (kind.database !== undefined) return drawDatabaseRound(kind, random).work.length;
  return drawOutage(nodeNames(kind), random).length;
}
