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
  const work = workOf("transition", () => {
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

test("of many probes a node gets a batch at a time, also while one of them hangs", () => {
  const agent = { class: "ocf", provider: "paceline", type: "vip" };
  const actions = Array.from({ length: 400 }, (_, id) => {
    return { ...parseAction(`${id} monitor r${id} node1`), agent };
  });
  const limits = { batchLimit: 0, nodeLimit: 2, migrationLimit: 0 };
  const runner = new TransitionRunner();
  runner.step(0, { kind: "start", plan: planOf(actions), transitionId: 1, term: 1, limits });
  const batches: number[] = [];
  while (runner.inFlight().length > 1) {
    const { key } = runner.inFlight()[1]!;
    const outputs = runner.step(0, { kind: "done", key, node: "node1", ok: true });
    const sent = outputs.filter(({ kind }) => kind === "dispatch").length;
    if (sent > 0) batches.push(sent);
  }
  expect(batches.slice(0, 10)).toEqual(Array(10).fill(12));
  expect(batches.reduce((sum, sent) => sum + sent, 16)).toBe(actions.length);
});

/** The work of 40 answers to a transition of so many probes, after it was aborted or another has taken its place. */
function workAfter(count: number, what: "abort" | "another plan"): number {
  const probes = (from: number) =>
    Array.from({ length: count - from }, (_, id) =>
      parseAction(`${id} monitor r${from + id} node${(from + id) % 4}`),
    );
  const limits = { batchLimit: 0, nodeLimit: 10, migrationLimit: 0 };
  const start = { kind: "start", term: 1, limits } as const;
  const runner = new TransitionRunner();
  runner.step(0, { ...start, plan: planOf(probes(0)), transitionId: 1 });
  const flights = runner.inFlight();
  expect(flights).toHaveLength(40);
  if (what === "abort") runner.step(0, { kind: "abort", reason: "a node was lost" });
  else runner.step(0, { ...start, plan: planOf(probes(40)), transitionId: 2 });
  const work = workOf("transition", () => {
    for (const { key, action } of flights) {
      runner.step(0, { kind: "done", key, node: action.node ?? "", ok: true });
    }
  });
  expect(runner.inFlight()).toHaveLength(what === "abort" ? 0 : 40);
  return work;
}

test.each(["abort", "another plan"] as const)(
  "after %s an answer looks at each action that waits once or twice at most",
  (what) => {
    const more = workAfter(2_200, what) - workAfter(200, what);
    expect(more / 40 / 2_000).toBeLessThan(what === "abort" ? 0.5 : 3);
  },
);
