import { expect, test } from "vitest";
import type { PlanAction } from "../../src/model/reports/plan.ts";
import { TransitionRunner } from "../../src/transition/runner.ts";
import { parseAction, planOf } from "./runner-scenario.ts";

const LIMITS = { batchLimit: 0, nodeLimit: 1, migrationLimit: 0 };

/** How many of ten such starts, and three of other agents, a node is given at once if its limit is one. */
function handedOut(params: Readonly<Record<string, string>>, limits = LIMITS): number {
  const agent = { class: "ocf", provider: "paceline", type: "vip" };
  const starts = Array.from({ length: 10 }, (_, id): PlanAction => {
    return { ...parseAction(`${id} start vip${id} node1`), agent, params };
  });
  const others = [10, 11, 12].map((id) => parseAction(`${id} start web${id} node1`));
  const outputs = new TransitionRunner().step(0, {
    kind: "start",
    plan: planOf([...starts, ...others]),
    transitionId: 1,
    term: 1,
    limits,
  });
  return outputs.filter(({ kind }) => kind === "dispatch").length;
}

test("a node is given eight addresses for one agent, and both beside each other", () => {
  expect(handedOut({ ip: "10.0.0.100/24" })).toBe(8 + 1);
  expect(handedOut({ ip: "10.0.0.100/24", duplicate_check: "off" })).toBe(8 + 1);
});

test.each([{ routes: "default via 10.0.0.1 table 7" }, { duplicate_check: "before" }])(
  "with %j they need a process, as others do",
  (more) => {
    expect(handedOut({ ip: "10.0.0.100/24", ...more })).toBe(1);
  },
);

test("the limit of the whole cluster holds for them, too", () => {
  expect(handedOut({ ip: "10.0.0.100/24" }, { ...LIMITS, batchLimit: 4 })).toBe(4);
});
