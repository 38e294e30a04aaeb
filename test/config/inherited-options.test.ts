import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { ownShare } from "../../src/controller/settings/fencing-priority.ts";
import { failcountsOf } from "../../src/controller/state/failure-reports.ts";
import { quickness } from "../../src/policy/quick-resources.ts";

const THREE = "a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3";
const TWO = "a: 10.0.0.1, b: 10.0.0.2";
const IP = "ip: { agent: vip, params: { ip: 10.0.0.9/24 } }";
const WEB = "web: { agent: systemd:nginx }";

function load(resources: string, more = "", nodes = THREE) {
  return loadDefinition(`cluster: c\nnodes: { ${nodes} }\nresources: { ${resources} }\n${more}`);
}

/** The ways in which `web` can get these meta attributes, as its resources and further sections. */
function sources(meta: string): [source: string, resources: string, more: string][] {
  const ruled = (agent: string) => `{ rule: "resource ${agent}", values: { ${meta} } }`;
  return [
    ["itself", `web: { agent: systemd:nginx, meta: { ${meta} } }`, ""],
    [
      "a template",
      "web: { template: t }",
      `templates: { t: { agent: systemd:nginx, meta: { ${meta} } } }`,
    ],
    ["its group", `${WEB}, g: { group: [web], meta: { ${meta} } }`, ""],
    ["the defaults", WEB, `defaults: { resource: { ${meta} } }`],
    ["the defaults of its agent", WEB, `defaults: { resource: [${ruled("systemd:nginx")}] }`],
  ];
}

test.each(sources("priority: INFINITY"))(
  "a priority from %s counts in an even split",
  (_, resources, more) => {
    const share = ownShare(load(resources, more).definition!, [
      { resource: "web", role: "Started" },
    ]);
    expect(share).toEqual({ priority: 1_000_000, count: 1 });
  },
);

function thresholdOf(resources: string, more: string): number | null | undefined {
  const attributes = { "fail-count-web#start_0": "1" };
  const collected = { memberNames: () => ["a"], get: () => ({ attributes, history: [] }) as never };
  return failcountsOf({ definition: load(resources, more).definition!, collected }, "web")[0]
    ?.threshold;
}

test.each(sources("migration-threshold: 3"))(
  "status shows a threshold from %s",
  (_, resources, more) => {
    expect(thresholdOf(resources, more)).toBe(3);
  },
);

test.each([
  ['{ rule: "resource systemd:other", values: { migration-threshold: 3 } }', null],
  ["{ values: { migration-threshold: 3 } }, { score: 1, values: { migration-threshold: 5 } }", 5],
])("with the defaults %s, status shows the threshold %s", (sets, threshold) => {
  expect(thresholdOf(WEB, `defaults: { resource: [${sets}] }`)).toBe(threshold);
});

test.each(sources("harmless-twice: true").slice(0, -1))(
  "a mark from %s needs no fencing",
  (_, resources, more) => {
    const { definition, diagnostics } = load(resources, more);
    expect(diagnostics).toEqual([]);
    expect(definition?.choices.harmlessTwice).toBe(true);
  },
);

const NOT_HARMLESS = "defaults: { resource: { harmless-twice: false } }";

test("an address that inherits harmless-twice: false needs fencing", () => {
  const { definition, diagnostics } = load(IP, NOT_HARMLESS);
  expect(diagnostics.map(({ code }) => code)).toEqual(["FENCING_NOT_CHOSEN"]);
  expect(definition?.choices.harmlessTwice).toBe(false);
});

test("an inherited mark does not decide whether two nodes without a tie-breaker are accepted", () => {
  expect(load(IP, NOT_HARMLESS, TWO).definition).toBeDefined();
  const { diagnostics } = load(WEB, "defaults: { resource: { harmless-twice: true } }", TWO);
  expect(diagnostics.map(({ code }) => code)).toContain("SPLIT_UNDECIDED");
});

test.each([
  ["{ interleave: true }", ["ip"]],
  ["{ clone-node-max: 2 }", []],
  ['[{ rule: "date spec hours=0-5", values: { clone-max: 1 } }]', []],
])("beside a clone with the defaults %s, the quick resources are %j", (defaults, quick) => {
  const { definition } = load(
    `${IP}, db: { agent: stateful }, all: { clone: db }`,
    `defaults: { resource: ${defaults} }
constraints: { colocation: [{ resource: ip, with: all, score: INFINITY }] }`,
  );
  expect([...quickness(definition!).quick]).toEqual(quick);
});
