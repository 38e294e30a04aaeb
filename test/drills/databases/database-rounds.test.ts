import { expect, test } from "vitest";
import { SeededRandom } from "../../../src/core/random.ts";
import { DRILL_KINDS } from "../drill-kinds.ts";
import { planEvents } from "../drill-plan.ts";
import { dbaOf, drawDatabaseRound } from "./database-rounds.ts";

test.each(["postgresql", "redis", "mariadb"])(
  "the plan for 200 events of %s has every kind",
  (database) => {
    const kinds = DRILL_KINDS.filter((kind) => kind.database === database);
    const plan = planEvents({ kinds, firstSeed: 1, roundsEach: 5 }, 200);
    const events = plan.flatMap(({ kind, seed, rounds }) => {
      const random = new SeededRandom(seed);
      return Array.from({ length: rounds }, () => drawDatabaseRound(kind, random).work).flat();
    });
    const { changes, conditions } = dbaOf(kinds[0]!);
    const namesOf = (some: typeof events) => new Set(some.map(({ name }) => name));
    expect(events.length).toBeGreaterThanOrEqual(200);
    expect(namesOf(events)).toEqual(new Set(Object.keys({ ...changes, ...conditions })));
    expect(namesOf(events.filter(({ ms }) => ms === undefined))).toEqual(
      new Set(Object.keys(conditions)),
    );
  },
);
