import { expect, test } from "vitest";
import { helperAnswers } from "../../src/daemon/helper-answers.ts";
import { findProblems } from "../../src/health/problems.ts";
import { siteText, THREE_SITES } from "../support/site-definition.ts";
import { pagedCluster } from "./paged-cluster.ts";
import { asked, dcOf, powerControllers, statusOf } from "./small-cluster.ts";

const WEB = "web: { agent: dummy, meta: { harmless-twice: false } }";
const FENCED = `fencing:\n  devices:\n${powerControllers(["node1", "node2", "node3", "node4", "node5"])}`;
/** By name and by load, node2 would follow node1. */
const CROSSED = "east west west east office*";

function running(resources: string, rest = "", layout = THREE_SITES) {
  const it = pagedCluster(5, () => siteText(resources, rest, layout));
  it.cluster.startAll();
  it.cluster.runFor(10_000);
  const nodes = () =>
    statusOf(it.cluster)
      .resources.flatMap((row) => row.nodes)
      .sort();
  return { ...it, nodes };
}

test.each(["", `properties: { fencing-action: off }\n${FENCED}`])(
  "a resource stays at its site when its node and the DC are lost",
  (rest) => {
    const { cluster, nodes } = running(WEB, rest, CROSSED);
    expect(nodes()).toEqual(["node1"]);
    for (const host of new Set([dcOf(cluster), cluster.host("node1")])) host.powerOff();
    cluster.runFor(30_000);
    expect(nodes()).toEqual(["node4"]);
  },
);

test("an address that is taken over at once stays at its site", () => {
  const { cluster, nodes } = running(
    "web: { agent: dummy, meta: { harmless-twice: true } }",
    "",
    CROSSED,
  );
  cluster.host("node1").powerOff();
  cluster.runFor(2_000);
  expect(nodes()).toEqual(["node4"]);
});

test("after the loss of a site, a resource stays at the other one, and a clone spreads again", () => {
  const { cluster } = running(
    `${WEB}, c: { agent: dummy }, cs: { clone: c, meta: { clone-max: 2 } }`,
  );
  const sitesOf = (id: string) => {
    const { resources, nodes } = statusOf(cluster);
    const active = resources.flatMap((row) => (row.resource === id ? row.nodes : []));
    return nodes.flatMap(({ name, site }) => (active.includes(name) ? site : []));
  };
  expect([sitesOf("web"), sitesOf("c")]).toEqual([["east"], ["east", "west"]]);
  for (const name of ["node1", "node2"]) cluster.power.loseMains(name);
  cluster.runFor(15_000);
  expect([sitesOf("web"), sitesOf("c")]).toEqual([["west"], ["west", "west"]]);
  for (const name of ["node1", "node2"]) cluster.power.restoreMains(name);
  cluster.runFor(60_000);
  expect([sitesOf("web"), sitesOf("c")]).toEqual([["west"], ["east", "west"]]);
});

test("the standby of a site is one override, and moves a resource once", () => {
  const { cluster, override, nodes } = running("web: { agent: dummy, prefer: [east] }");
  override("standby", "site:east");
  expect(statusOf(cluster).nodes.map(({ state }) => state)).toEqual([
    "standby",
    "standby",
    "online",
    "online",
    "online",
  ]);
  expect(nodes()).toEqual(["node3"]);
  asked(cluster, { method: "override-remove", ids: ["standby:site:east"] });
  cluster.runFor(3_000);
  expect(nodes()).toEqual(["node1"]);
  for (const [site, code] of [
    ["office", "INVALID_OVERRIDE"],
    ["north", "UNKNOWN_SITE"],
  ]) {
    const wrong = {
      id: `standby:site:${site}`,
      kind: "standby",
      target: `site:${site}`,
      author: "ann",
    } as const;
    expect(asked(cluster, { method: "override-set", override: wrong })).toMatchObject({ code });
  }
});

test("without watchdogs, the loss of a site waits for the confirmation that status has foretold", () => {
  const { cluster, nodes } = running(WEB, `properties: {}\n${FENCED}`);
  expect(findProblems(statusOf(cluster))).toMatchObject([
    { code: "FAILOVER_GAP", help: expect.stringContaining("--site-fail east") },
  ]);
  for (const name of ["node1", "node2"]) cluster.power.loseMains(name);
  cluster.runFor(60_000);
  expect(nodes()).toEqual(["node1"]);
  for (const target of ["node1", "node2"])
    asked(cluster, { method: "fence", action: "confirm", target, author: "ann" });
  cluster.runFor(10_000);
  expect(nodes()).toEqual(["node3"]);
});

test("with watchdogs as the last level, the loss of a site needs no command", () => {
  const { cluster, nodes } = running(
    WEB,
    `properties: { fencing-watchdog-timeout: 20s }\n${FENCED}`,
  );
  expect(statusOf(cluster).siteLosses!.map(({ survives }) => survives)).toEqual([true, true, true]);
  for (const name of ["node1", "node2"]) cluster.power.loseMains(name);
  cluster.runFor(20_000);
  expect(nodes()).toEqual(["node1"]);
  cluster.runFor(8_000);
  expect(nodes()).toEqual(["node3"]);
});

test("the forecast knows which replicas confirm commits", () => {
  const { cluster, setAttribute } = running(
    "db: { agent: stateful }, db-set: { clone: db, meta: { promotable: true } }",
  );
  const report = (node: string, text: string) =>
    setAttribute(node, "paceline-replication-db", text);
  const causes = () => statusOf(cluster).siteLosses![0]!.gaps.map(({ cause }) => cause);
  setAttribute("node1", "master-db", "1000");
  report("node1", "state=primary");
  for (const node of ["node2", "node3", "node4"]) setAttribute(node, "master-db", "100");
  report("node3", "state=following sync=yes");
  expect(causes()).toEqual([]);
  report("node2", "state=following sync=yes");
  expect(causes()).toEqual(["CONFIRMATION"]);
  expect(asked(cluster, { method: "simulate", lost: ["node1", "node2"] })).toMatchObject({
    result: { nodeLoss: { survives: false } },
  });
});

test("crm_standby sees the standby of a site, and cannot end it for one node", async () => {
  const { cluster } = running(WEB);
  const override = { id: "standby:site:east", target: "site:east", author: "ops" };
  asked(cluster, { method: "override-set", override: { ...override, kind: "standby" } });
  cluster.runFor(2_000);
  const answer = helperAnswers("node1", async (request) => asked(cluster, request)!);
  const run = (...args: string[]) => answer({ command: "crm_standby", resource: "web", args });
  expect((await run("-Gq")).stdout).toBe("on\n");
  expect((await run("-Gq", "-N", "node3")).stdout).toBe("off\n");
  expect(await run("-D")).toMatchObject({ code: 3, stderr: expect.stringContaining("site east") });
});
