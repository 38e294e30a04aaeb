import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { quickness } from "../../src/policy/quick-resources.ts";

function quicknessOf(more: string) {
  const { definition, diagnostics } = loadDefinition(`cluster: c
nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }
resources:
  ip: { agent: vip, params: { ip: 10.0.0.9/24 } }
  db: { agent: stateful }
${more}\n`);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return quickness(definition!);
}

const colocated = (resource: string, other: string, score = "INFINITY") =>
  `constraints: { colocation: [{ resource: ${resource}, with: ${other}, score: ${score} }] }`;
const FENCED = "properties: { fencing-watchdog-timeout: 10s }";

test.each([
  ["", "ip"],
  ["  g: { group: [ip, db] }", ""],
  ["  g: { group: [ip, db], meta: { harmless-twice: true } }", "ip db"],
  ["  cloud: { agent: ocf:heartbeat:awsvip }", "ip"],
  [colocated("ip", "db"), ""],
  [colocated("db", "ip"), ""],
  [colocated("ip", "db", "-INFINITY"), ""],
  [colocated("ip", "db", "100"), "ip"],
  [`tags: { data: [db] }\n${colocated("ip", "data")}`, ""],
  [
    `  web: { agent: dummy, meta: { harmless-twice: true } }\n  g: { group: [ip, web] }\n${colocated("web", "db")}`,
    "",
  ],
  ["constraints: { order: [{ first: ip, then: db }] }", ""],
  ["constraints: { order: [{ first: ip, then: db, kind: Optional }] }", "ip"],
  [`  all: { clone: db }\n${colocated("ip", "all")}`, "ip"],
  [`  all: { clone: db }\n${colocated("all", "ip")}`, ""],
  [`  all: { clone: db, meta: { clone-max: 1 } }\n${colocated("ip", "all")}`, ""],
  [`  all: { clone: db, meta: { promotable: true } }\n${colocated("ip", "all:Promoted")}`, ""],
  ["properties: { no-quorum-policy: ignore }", "ip db"],
  [FENCED, ""],
  [`${FENCED}\ndefaults: { resource: { requires: quorum } }`, "ip"],
])("with %j the quick resources are %j", (more, quick) => {
  expect([...quicknessOf(more).quick].join(" ")).toBe(quick);
});

test("a tied address names the resource for which it waits", () => {
  expect(quicknessOf(colocated("ip", "db")).waiting.get("ip")?.why).toEqual({
    code: "TIED",
    to: "db",
  });
});

test.each([
  ["", 4_000],
  ["grace-period: 0", 0],
  ["grace-period: 10", 10_000],
  ["grace-period: 1.5s", 1_500],
  ["no-quorum-policy: ignore", 0],
])("properties { %s } give a grace period of %i ms", (properties, ms) => {
  expect(quicknessOf(`properties: { ${properties} }`).graceMs).toBe(ms);
});
