import { expect, test } from "vitest";
import type {
  CoordinatorOutput,
  Planner,
} from "../../src/controller/contracts/coordinator-ports.ts";
import { Coordinator } from "../../src/controller/planning/coordinator.ts";
import { WhatIfPlans } from "../../src/controller/planning/what-if-plans.ts";
import type { LocalStatus } from "../../src/model/agents/operation.ts";
import type { Cib } from "../../src/model/cluster/cib.ts";
import type { PolicyDefinition } from "../../src/model/definition/policy-definition.ts";
import type { Plan } from "../../src/model/reports/plan.ts";
import { plan } from "../../src/policy/make-plan.ts";

const POLICY: PolicyDefinition = await import("../../src/config/load-definition.ts").then(
  ({ loadDefinition }) => {
    const text =
      "cluster: c\nnodes: { n1: 10.0.0.1 }\nproperties: { fencing-enabled: false }\nresources: { d: { agent: dummy } }\n";
    const { definition } = loadDefinition(text);
    if (definition === undefined) throw new Error("the definition of this test has an error");
    return definition.policy;
  },
);

const STATUS: LocalStatus = {
  node: "n1",
  incarnation: 1,
  revision: 1,
  attributes: {},
  history: [],
  inFlight: [],
};

/** A coordinator of one node, whose engine throws while `defect` says so. */
class PlanningBench {
  defect: string | undefined = "undefined is not a score";
  plans = 0;
  readonly coordinator: Coordinator;
  now = 0;
  readonly planner: Planner = (...input): Plan => {
    this.plans += 1;
    if (this.defect !== undefined) throw new TypeError(this.defect);
    return plan(...input);
  };

  constructor() {
    this.coordinator = new Coordinator({
      self: "n1",
      incarnation: 1,
      planner: this.planner,
      policy: () => ({ policy: POLICY }),
      cib: () => ({ tickets: [] }) as unknown as Cib,
    });
    const members = new Map([["n1", 1]]);
    this.coordinator.activate(0, { term: 1, acting: false }, members);
  }

  report(revision: number): CoordinatorOutput[] {
    this.now += 1;
    return this.coordinator.acceptStatus(this.now, { ...STATUS, revision });
  }
}

const kinds = (outputs: readonly CoordinatorOutput[]): string[] =>
  outputs.map((output) => (output.kind === "note" ? `note ${output.event}` : output.kind));

test("an engine that throws takes nobody down: it is said once, and why", () => {
  const bench = new PlanningBench();
  const first = bench.report(1);
  expect(kinds(first)).toEqual(["note plan-failed"]);
  expect(JSON.stringify(first)).toContain("undefined is not a score");
  expect(kinds(bench.report(2))).toEqual([]);
  expect(bench.coordinator.planProblem).toMatchObject({ times: 2 });
  expect(bench.coordinator.settled).toBe(false);
});

test("another reason is said again", () => {
  const bench = new PlanningBench();
  bench.report(1);
  bench.defect = "another";
  expect(kinds(bench.report(2))).toEqual(["note plan-failed"]);
});

test("the next input after the defect is gone makes the plan", () => {
  const bench = new PlanningBench();
  bench.report(1);
  bench.defect = undefined;
  expect(kinds(bench.report(2))).toContain("planned");
  expect(bench.coordinator.planProblem).toBeUndefined();
});

test("with no input it is retried automatically", () => {
  const bench = new PlanningBench();
  bench.report(1);
  bench.defect = undefined;
  const due = bench.coordinator.nextDeadline() ?? 0;
  expect(kinds(bench.coordinator.tick(due))).toContain("planned");
});

test("what the last plan began goes on", () => {
  const bench = new PlanningBench();
  bench.defect = undefined;
  const begun = bench.report(1);
  const probe = begun.find((output) => output.kind === "tell");
  expect(JSON.stringify(probe)).toContain('"monitor"');
  const running = bench.coordinator.runner.inFlight().length;
  bench.defect = "now it throws";
  expect(kinds(bench.report(2))).toEqual(["note plan-failed"]);
  expect(bench.coordinator.runner.inFlight()).toHaveLength(running);
  expect(bench.coordinator.plan?.actions.length).toBeGreaterThan(0);
});

test("a question about the plan is answered with none", () => {
  const bench = new PlanningBench();
  bench.report(1);
  const { coordinator, planner } = bench;
  const questions = new WhatIfPlans({ planner, isPlanning: false });
  const input = coordinator.inputFor({})!;
  const answers = questions.step(1, { kind: "ask", input, answer: () => undefined });
  expect(answers.map((each) => each.plan)).toEqual([undefined]);
});

test("a storm of inputs does not become a storm of attempts", () => {
  const bench = new PlanningBench();
  for (let revision = 1; revision <= 500; revision++) bench.report(revision);
  expect(bench.plans).toBeLessThan(30);
});

test("a member that refuses many orders is asked for its status once a second", () => {
  const { coordinator } = new PlanningBench();
  const questionsAt = (now: number) =>
    ["a", "b", "c"]
      .flatMap((key) => coordinator.acceptAnswer(now, { kind: "done", key, node: "n1", ok: false }))
      .filter((output) => output.kind === "tell" && output.message.t === "collect").length;
  expect([500, 1_500, 2_000, 3_000].map(questionsAt)).toEqual([0, 1, 0, 1]);
});
