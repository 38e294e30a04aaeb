import { expect, test } from "vitest";
import type { PlanAction } from "../../../src/model/reports/plan.ts";
import { planDuration } from "../../../src/policy/outcome/plan-duration.ts";

test("a plan takes as long as its longest chain, in whatever order its actions stand", () => {
  const action = (id: number, ...after: number[]) => ({ id, after }) as unknown as PlanAction;
  const actions = [action(0, 3), action(1), action(2, 1, 0), action(3)];
  const times = [10, 500, 1, 20];
  expect(planDuration(actions, ({ id }) => times[id] ?? 0)).toBe(501);
  expect(planDuration([action(0, 3), action(3)], ({ id }) => times[id] ?? 0)).toBe(30);
  expect(planDuration([], () => 1)).toBe(0);
});
