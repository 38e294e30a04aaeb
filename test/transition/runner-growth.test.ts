import { expect, test } from "vitest";
import { TransitionRunner } from "../../src/transition/runner.ts";
import { workOf } from "../support/work-count.ts";
import { parseAction, planOf } from "./runner-scenario.ts";

/** The work of walking so many actions that wait for nothing but room on their node, as probes do. */
function workFor(count: number): number {
  const actions = Array.from({ length: count }, (_, id) =>
    parseAction(`${id} monitor r${id} node${id % 4}`),
  );
  const limits = { batchLimit: 0, nodeLimit: 2, migrationLimit: 0 };
  const runner = new TransitionRunner();
  let answered = 0;
  const work = workOf("/src/transition/", () => {
    runner.step(0, { kind: "start", plan: planOf(actions), transitionId: 1, term: 1, limits });
    for (; !runner.isIdle; answered++) {
      const { key, action } = runner.inFlight()[0]!;
      runner.step(0, { kind: "done", key, node: action.node ?? "", ok: true });
    }
  });
  expect(answered).toBe(count);
  return work;
}

test("an answer costs the same however many actions wait for room", () => {
  const few = workFor(200);
  expect(few).toBeGreaterThan(200);
  expect(workFor(1_600) / few).toBeLessThan(10);
});
