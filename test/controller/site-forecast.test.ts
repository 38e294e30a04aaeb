import { describe, expect, test } from "vitest";
import { definedWorld } from "../../src/controller/forecast/defined-world.ts";
import { completeForecast } from "../../src/controller/forecast/forecast-runner.ts";
import { forecastLosses, simulateLoss } from "../../src/controller/forecast/loss-forecast.ts";
import { withoutNode } from "../../src/controller/planning/what-if-plans.ts";
import type { Plan } from "../../src/model/reports/plan.ts";
import { nodeLossWords } from "../../src/model/text/loss-words.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { powerControllers } from "../sim/small-cluster.ts";
import { siteDefinition, THREE_SITES } from "../support/site-definition.ts";

const NOW = 1_800_000_000_000;
const WEB = "web: { agent: dummy, meta: { harmless-twice: false } }";
const DB = "db: { postgresql: {} }";
const FENCED = `fencing:\n  devices:\n${powerControllers(["node1", "node2", "node3", "node4", "node5"])}`;

const worldOf = (...args: Parameters<typeof siteDefinition>) =>
  definedWorld(siteDefinition(...args), NOW, "UTC");

test.each([
  ["a witness at a third site", WEB, "", THREE_SITES, {}],
  ["a witness at a main site", WEB, "", "east east west west east*", { east: "QUORUM" }],
  ["two equal sites", WEB, "", "east east west west", { east: "QUORUM", west: "QUORUM" }],
  [
    "auto-tie-breaker",
    WEB,
    "quorum: { auto-tie-breaker: true }",
    "east east west west",
    { east: "QUORUM" },
  ],
  [
    "an arbiter elsewhere",
    WEB,
    "quorum: { arbiter: 10.9.9.9, tie-breaker-site: cloud }",
    "east west",
    {},
  ],
  [
    "an arbiter at a main site",
    WEB,
    "quorum: { arbiter: 10.9.9.9, tie-breaker-site: west }",
    "east west",
    { west: "QUORUM" },
  ],
  ["BMCs only", WEB, `properties: {}\n${FENCED}`, THREE_SITES, { east: "FENCING" }],
  [
    "BMCs and watchdogs",
    WEB,
    `properties: { fencing-watchdog-timeout: 20s }\n${FENCED}`,
    THREE_SITES,
    {},
  ],
  ["a database", DB, "", THREE_SITES, {}],
  [
    "local commits",
    "db: { mysql: { confirm-at: same-site } }",
    "",
    THREE_SITES,
    { east: "CONFIRMATION" },
  ],
  [
    "no remote confirmer",
    "db: { mysql: { never-confirm: [node3, node4], without-replica: continue } }",
    "",
    THREE_SITES,
    { east: "CONFIRMATION" },
  ],
  [
    "no successor elsewhere",
    "db: { postgresql: { never-promote: [node3, node4] } }",
    "",
    THREE_SITES,
    { east: "PROMOTION" },
  ],
  ["one node at the other site", DB, "", "east east west office* cloud*", { east: "AGENT" }],
])(
  "with %s, the forecast names the sites that must not fail",
  (_, resources, rest, layout, causes) => {
    const { siteLosses } = completeForecast(forecastLosses(worldOf(resources, rest, layout)), NOW)!;
    const fatal = siteLosses!.flatMap(({ site, gaps }) => (gaps[0] ? [[site, gaps[0].cause]] : []));
    expect(Object.fromEntries(fatal)).toEqual(causes);
  },
);

test("the forecast says that an operator would have to confirm", () => {
  const { siteLosses } = completeForecast(
    forecastLosses(worldOf(WEB, `properties: {}\n${FENCED}`)),
    NOW,
  )!;
  expect(nodeLossWords(siteLosses!)).toMatch(
    /^the loss of site east would stop web \(an operator would have to confirm/,
  );
});

test("a stale copy on another node prevents the failover", () => {
  const world = worldOf(WEB, "", THREE_SITES);
  const hold = { code: "COUNTED_OFF", nodes: ["node4"], resources: ["web"] } as const;
  const facts = { ...world.facts, holds: [hold] };
  const { nodeLosses } = completeForecast(forecastLosses({ ...world, facts }), NOW)!;
  expect(nodeLossWords(nodeLosses)).toContain("node4 may still run a stale copy");
});

test.each(["- - -", "east east east"])("the sites %s get no forecast of their own", (layout) => {
  expect(completeForecast(forecastLosses(worldOf(WEB, "", layout)), NOW)).not.toHaveProperty(
    "siteLosses",
  );
});

describe("placement", () => {
  // By name and by load, node2 would be next.
  const LAYOUT = "east west west east office*";
  const planWithout = (resources: string, lost: string[], rest = "", layout = LAYOUT) =>
    completeForecast(simulateLoss(worldOf(resources, rest, layout), { lost }), NOW)!.plan;
  const nodesIn = ({ placements }: Plan, role = "Started") =>
    placements.flatMap(({ next }) => (next.role === role ? next.nodes : [])).sort();

  test("a resource stays at its site, by a score that explain shows", () => {
    const plan = planWithout(WEB, ["node1"]);
    expect(plan.placements[0]!.scores[0]).toEqual({
      ...{ node: "node4", score: 1 },
      parts: [{ source: "stays at site east", score: 1 }],
    });
    expect(nodesIn(planWithout(WEB, ["node1"], "", "- - - - -"))).toEqual(["node2"]);
  });

  test("so does a primary", () => {
    const plan = planWithout(DB, ["node1"]);
    expect(nodesIn(plan, "Promoted")).toEqual(["node4"]);
    expect(JSON.stringify(plan.placements.map(({ promotion }) => promotion))).toContain(
      "stays at site east",
    );
  });

  test("prefer outweighs the site of any number of colocated resources", () => {
    const ids = Array.from({ length: 15 }, (_, index) => `r${index}`);
    const resources = `web: { agent: dummy, prefer: [node1, node3] }, ${ids.map((id) => `${id}: { agent: dummy }`)}`;
    const rest = `constraints: { colocation: [${ids.map((id) => `{ resource: ${id}, with: web }`)}] }`;
    expect(new Set(nodesIn(planWithout(resources, ["node1"], rest)))).toEqual(new Set(["node3"]));
  });

  test("the sites of dependents move neither a resource nor a clone", () => {
    const others = ["b", "c", "d"];
    const resources = others.map((id) => `${id}: { agent: dummy, prefer: [node2] }`);
    const rest = (score: string, target: string) =>
      `constraints: { colocation: [${others.map((id) => `{ resource: ${id}, with: ${target}, score: ${score} }`)}] }`;
    expect(
      nodesIn(worldOf(`a: { agent: dummy }, ${resources}`, rest("-INFINITY", "a")).plan)[0],
    ).toBe("node1");
    const clone = `${WEB}, webs: { clone: web, meta: { clone-max: 2 } }, ${resources}`;
    expect(new Set(nodesIn(worldOf(clone, rest("INFINITY", "webs")).plan))).toEqual(
      new Set(["node2", "node3"]),
    );
  });

  test("the site does not lift a ban", () => {
    const rest = "constraints: { location: [{ resource: web, node: node4, score: -1 }] }";
    expect(nodesIn(planWithout(WEB, ["node1"], rest, "east office* office* east office*"))).toEqual(
      [],
    );
  });

  test("a clone spreads over the sites", () => {
    const clone = `${WEB}, webs: { clone: web, meta: { clone-max: 2 } }`;
    expect(nodesIn(worldOf(clone).plan)).toEqual(["node1", "node3"]);
    expect(nodesIn(planWithout(clone, ["node3"], "", THREE_SITES))).toEqual(["node1", "node4"]);
  });

  test("the address of a short form is that of the primary's site", () => {
    const db =
      "db: { mysql: { nodes: [node1, node2, node3], address: { east: 10.1.0.100/24, west: 10.2.0.100/24 } } }";
    const { policy, status } = worldOf(db, "", "east west west office cloud*");
    const { actions } = plan(policy, withoutNode(status, "node1", true), NOW);
    const start = actions.find(
      ({ resource, operation }) => resource === "db-ip" && operation === "start",
    );
    expect(start?.params).toEqual({ ip: "10.2.0.100/24" });
  });

  test("a rule can use #site, and an attribute named site has no other effect", () => {
    const rest = `constraints: { location: [{ resource: web, rule: "#site eq west", score: 50 }] }`;
    expect(nodesIn(worldOf(WEB, rest).plan)).toEqual(["node3"]);
    const plain = siteDefinition(WEB, "", "- - - -");
    const values = (index: number) => new Map([["site", index % 3 === 0 ? "east" : "west"]]);
    const nodes = plain.policy.nodes.map((node, index) => ({
      ...node,
      attributes: [{ id: node.name, score: 0, values: values(index) }],
    }));
    const world = definedWorld({ ...plain, policy: { ...plain.policy, nodes } }, NOW, "UTC");
    expect(nodesIn(completeForecast(simulateLoss(world, { lost: ["node1"] }), NOW)!.plan)).toEqual([
      "node2",
    ]);
  });
});
