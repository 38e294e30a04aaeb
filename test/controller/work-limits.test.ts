import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { WorkLimits, workShareFor } from "../../src/controller/settings/work-limits.ts";
import { HostLoad } from "../../src/io/host/host-load.ts";
import { TransitionRunner } from "../../src/transition/runner.ts";
import { parseAction, planOf } from "../transition/runner-scenario.ts";
import { NodePair } from "./node-pair.ts";

const TWO = `cluster: busy
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
`;

function policyWith(option = "batch-limit: 0") {
  const { definition } = loadDefinition(`${TWO}properties: { ${option} }\n`);
  return definition!.policy;
}

test("a loaded node takes a half, a quarter, an eighth of the work; by load-threshold", () => {
  const loads = [0.9, 1, 1.3, 1.7];
  expect(loads.map((load) => workShareFor(load, policyWith()))).toEqual([1, 1 / 2, 1 / 4, 1 / 8]);
  const high = policyWith("load-threshold: 200%");
  expect([1.7, 2.5, 9].map((load) => workShareFor(load, high))).toEqual([1, 1 / 2, 1 / 8]);
  expect(workShareFor(50, policyWith("load-threshold: 0%"))).toBe(1);
});

test("what a node says of itself holds for it alone, and never leaves it without any work", () => {
  const limits = new WorkLimits();
  limits.told("node2", 1 / 8);
  expect(limits.follow(policyWith()).nodeLimits).toEqual(new Map([["node2", 2]]));
  expect(limits.follow(policyWith("node-action-limit: 4")).nodeLimits).toEqual(
    new Map([["node2", 1]]),
  );
  limits.told("node2", 1);
  expect(limits.current().nodeLimits).toEqual(new Map());
});

test("a plan under way keeps to a limit that changes", () => {
  const runner = new TransitionRunner();
  const plan = planOf(Array.from({ length: 20 }, (_, i) => parseAction(`${i} start r${i} node1`)));
  const limits = new WorkLimits();
  const started = (outputs: readonly { kind: string }[]) =>
    outputs.filter(({ kind }) => kind === "dispatch").length;
  limits.told("node1", 1 / 8);
  const first = limits.follow(policyWith());
  expect(
    started(runner.step(0, { kind: "start", plan, transitionId: 1, term: 1, limits: first })),
  ).toBe(2);
  limits.told("node1", 1 / 2);
  expect(started(runner.step(1, { kind: "limits", limits: limits.current() }))).toBe(6);
});

test("the load is read once a second while agents run, and one moment is not taken for all", () => {
  const told: number[] = [];
  let running = 0;
  const load = new HostLoad(
    (perCore) => told.push(perCore),
    () => running,
  );
  for (let at = 0; at < 30_000; at += 100) load.agentRuns(at);
  expect(told).toHaveLength(30);
  const calm = told.at(-1)!;
  running = 100;
  load.agentRuns(30_000);
  const first = told.at(-1)!;
  for (let at = 31_000; at < 60_000; at += 1_000) load.agentRuns(at);
  const settled = told.at(-1)!;
  expect(first).toBeGreaterThan(calm);
  expect(first).toBeLessThan(settled / 4);
});

test("a node tells its coordinator when it is loaded, and when it is no more", () => {
  const pair = new NodePair(`${TWO}properties: { fencing-enabled: false }\n`);
  pair.runFor(3_000);
  const member = pair.follows("node1") === "node1" ? "node2" : "node1";
  const told = () => pair.said.filter((word) => word === `${member}: load`).length;
  expect(told()).toBe(0);
  for (const perCore of [0.5, 3, 3.1, 0.2]) pair.give(member, { kind: "host-load", perCore });
  pair.runFor(10);
  expect(told()).toBe(2);
});
