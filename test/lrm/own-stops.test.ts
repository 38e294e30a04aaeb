import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { stopPlan } from "../../src/controller/planning/stop-plan.ts";
import { Bench } from "./bench.ts";

function planOf(text: string) {
  const head = "cluster: c\nnodes: { node1: 10.0.0.1 }\nproperties: { fencing-enabled: false }\n";
  const { definition, diagnostics } = loadDefinition(head + text);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return stopPlan(definition!.policy, "node1", 0);
}

const guarded = ({ outputs }: Bench) =>
  outputs.flatMap((each) => (each.kind === "guard" ? each.entries : []));

test.each([
  ["", "0:2 0:1 2:1"],
  ["{ first: g, then: c }", "0:3 0:2 0:1"],
  ["{ first: c, then: g, kind: Optional }", "0:2 0:1 0:3"],
  ["{ first: g, then: c, symmetrical: false }", "0:2 0:1 2:1"],
  ['{ first: "g:stop", then: "c:stop", symmetrical: false }', "0:2 0:1 0:3"],
  ['{ first: "g:stop", then: "c:start" }', "0:2 0:1 2:1"],
])("the lanes and steps of a group and a primitive with the order [%s]", (order, expected) => {
  const plan = planOf(`constraints: { order: [${order}] }
resources: { a: { agent: dummy }, b: { agent: dummy }, g: { group: [a, b] }, c: { agent: dummy } }`);
  const orders = [..."abc"].map((id) => plan.get(id)?.order);
  expect(orders.map((each) => `${each?.lane}:${each?.step}`).join(" ")).toBe(expected);
});

test("a new definition changes the timeout of the guardian's stop, but not its parameters", () => {
  const bench = new Bench();
  bench.execute("start", { params: { port: "80" } });
  const plan = planOf(`resources:
  web: { agent: ocf:test:web, params: { port: 81 }, operations: { stop: { timeout: 5s } } }`);
  bench.step({ kind: "stop-plan", plan });
  expect(guarded(bench)).toMatchObject([{ timeoutMs: 5_000, params: { port: "80" } }]);
});

test("a unit gets the stop timeout of its class", () => {
  const bench = new Bench();
  bench.step({ kind: "stop-plan", plan: planOf("resources: { web: { agent: systemd:web } }") });
  bench.execute("start", { agent: { class: "systemd", type: "web" } });
  expect(guarded(bench)).toMatchObject([{ timeoutMs: 100_000 }]);
});

test("the guardian demotes from the beginning of a promote to the success of a demote", () => {
  const bench = new Bench();
  const demotes = () => guarded(bench).map(({ demote }) => demote !== undefined);
  bench.execute("start");
  bench.done("web.start", 0);
  bench.execute("promote");
  expect(demotes()).toEqual([true]);
  bench.done("web.promote", 1);
  expect(demotes()).toEqual([]);
  bench.execute("demote");
  bench.done("web.demote", 0);
  expect(demotes()).toEqual([false]);
});

test("the guardian keeps the former order and timeout while a removed resource is active", () => {
  const bench = new Bench();
  const db = "db: { agent: ocf:test:web }";
  const web = "web: { agent: ocf:test:web, operations: { stop: { timeout: 77s } } }";
  const before = planOf(`resources: { ${web}, ${db}, g: { group: [web, db] } }`);
  bench.step({ kind: "stop-plan", plan: before });
  bench.execute("start");
  bench.done("web.start", 0);
  bench.execute("start", { resource: "db" });
  bench.step({ kind: "stop-plan", plan: planOf(`resources: { ${db} }`) });
  expect(guarded(bench)).toMatchObject([
    { resource: "db", order: { lane: 1, step: 1 } },
    { resource: "web", order: { lane: 1, step: 2 }, timeoutMs: 77_000 },
  ]);
  bench.execute("stop");
  bench.done("web.stop", 0);
  expect(guarded(bench)).toMatchObject([{ resource: "db", order: { lane: 0 } }]);
});
