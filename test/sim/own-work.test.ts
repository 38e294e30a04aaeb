import { describe, expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import { overrideId } from "../../src/model/cluster/override-id.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import { summaryLine } from "../../src/views/status/status-view.ts";
import { graceCluster, graceDefinition } from "./grace-cluster.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

const SLOW_MS = 5_000;
const WEB = "  web: { agent: dummy, prefer: [node1], operations: { monitor: 10min } }\n";

function webCluster(resources = WEB): SimulatedCluster {
  const { cluster } = graceCluster({ nodes: 3, fencing: "none", resources });
  cluster.runFor(40_000);
  expect(dcOf(cluster).name).not.toBe("node1");
  return cluster;
}

function must(cluster: SimulatedCluster, request: ControlRequest): ControlReply {
  const reply = asked(cluster, request, 60_000);
  expect(reply).toMatchObject({ ok: true });
  return reply!;
}

/** The time that `wait` takes. */
function waited(cluster: SimulatedCluster): number {
  const begin = cluster.queue.now;
  const wait = { method: "wait", timeoutMs: 50_000 } as const;
  const reply = asked(cluster, wait, 60_000);
  // As the command does, if the DC changes.
  if (reply?.ok === false && reply.code === "NO_DC") {
    cluster.runFor(200);
    must(cluster, wait);
  } else expect(reply).toMatchObject({ ok: true });
  return cluster.queue.now - begin;
}

function summary(cluster: SimulatedCluster): string {
  const report = statusOf(cluster);
  // The warning about the missing fencing would take precedence.
  return summaryLine(report, []);
}

function replaceDc(cluster: SimulatedCluster): void {
  const former = dcOf(cluster);
  former.powerOff();
  expect(cluster.runUntil(() => ![undefined, former].includes(dcOf(cluster)), 5_000, 10)).toBe(
    true,
  );
}

/** Makes every run of the node's agents slow, and ends `web` without a word. */
function dieSlowly(cluster: SimulatedCluster): void {
  const { world } = cluster.host("node1");
  world.latencyMin = SLOW_MS;
  world.kill("web");
}

describe("`wait` ends only when the nodes know whether a resource runs", () => {
  const override = (kind: "maintenance", target: string) =>
    ({
      method: "override-set",
      override: { id: overrideId(kind, target), kind, target, author: "ann" },
    }) as const;
  const runs = (cluster: SimulatedCluster) =>
    cluster.hosts.some(({ world }) => world.active().has("web"));

  test.each([
    ["under the same DC", () => undefined],
    ["under the next DC", replaceDc],
  ])("after a cleanup, %s", (_, meanwhile) => {
    const cluster = webCluster();
    dieSlowly(cluster);
    must(cluster, { method: "cleanup", resource: "web", node: "node1" });
    meanwhile(cluster);
    expect(waited(cluster)).toBeGreaterThan(SLOW_MS);
    expect(runs(cluster)).toBe(true);
  });

  test("status shows the probe, and does not say that all is well", () => {
    const cluster = webCluster();
    dieSlowly(cluster);
    must(cluster, { method: "cleanup", resource: "web" });
    cluster.runFor(1_000);
    expect(summary(cluster)).toMatch(/^changes are under way/);
    expect(statusOf(cluster).transition).toMatchObject({
      state: "running",
      running: [{ operation: "monitor", resource: "web", node: "node1" }],
    });
  });

  test.each([
    ["under the same DC", () => undefined],
    ["under the next DC", replaceDc],
  ])("after the end of maintenance, %s", (_, meanwhile) => {
    const cluster = webCluster();
    must(cluster, override("maintenance", "node1"));
    waited(cluster);
    dieSlowly(cluster);
    must(cluster, {
      method: "override-remove",
      ids: [overrideId("maintenance", "node1")],
    });
    cluster.runFor(200);
    meanwhile(cluster);
    expect(waited(cluster)).toBeGreaterThan(SLOW_MS);
    expect(runs(cluster)).toBe(true);
  });

  test("after a restart of the daemon", () => {
    const cluster = webCluster();
    dieSlowly(cluster);
    cluster.host("node1").upgradeDaemon(500);
    cluster.runFor(200);
    expect(waited(cluster)).toBeGreaterThan(SLOW_MS);
    expect(runs(cluster)).toBe(true);
  });

  test("recurring monitors do not count, even if one is always running", () => {
    const cluster = webCluster();
    cluster.host("node1").world.latencyMin = SLOW_MS;
    for (let second = 0; second < 10; second++) {
      cluster.runFor(1_000);
      expect(waited(cluster)).toBeLessThan(100);
    }
    expect(summary(cluster)).toMatch(/^all is well/);
  });
});

test("`wait` ends only when every node has a result of a new or changed check", () => {
  const cluster = webCluster();
  const names = cluster.hosts.map(({ name }) => name);
  for (const command of ["first", "second"]) {
    const resources = `${WEB}checks: { app: { command: ${command} } }\n`;
    const text = graceDefinition(names, { nodes: 3, fencing: "none", resources });
    must(cluster, { method: "config-apply", text, author: "ann" });
    for (const host of cluster.hosts) {
      expect(asked(cluster, { method: "wait", timeoutMs: 500 })).toMatchObject({
        code: "TIMED_OUT",
      });
      const { running } = statusOf(cluster).transition;
      expect(running).toContainEqual(
        expect.objectContaining({ operation: "check", node: host.name }),
      );
      host.deliver({ kind: "probed", check: "app", passed: [""] });
    }
    expect(waited(cluster)).toBeLessThan(500);
  }
});

describe("a cleanup ends `keeps failing`", () => {
  function flapping(): SimulatedCluster {
    const cluster = webCluster(WEB.replace("10min", "1s"));
    for (let time = 0; time < 3; time++) {
      cluster.runFor(60_000);
      cluster.host("node1").world.kill("web");
    }
    cluster.runFor(5_000);
    expect(codes(cluster)).toContain("FLAPPING");
    return cluster;
  }
  const codes = (cluster: SimulatedCluster) =>
    findProblems(statusOf(cluster)).map(({ code }) => code);

  test.each([
    ["for this DC", () => undefined],
    ["for the next DC", replaceDc],
  ])("%s, and one more failure does not bring it back", (_, meanwhile) => {
    const cluster = flapping();
    must(cluster, { method: "cleanup", resource: "web" });
    meanwhile(cluster);
    waited(cluster);
    expect(codes(cluster)).not.toContain("FLAPPING");
    cluster.host("node1").world.kill("web");
    cluster.runFor(5_000);
    expect(codes(cluster)).not.toContain("FLAPPING");
  });

  test.each([{ resource: "r1" }, { node: "node2" }])("but not one of %o", (other) => {
    const cluster = flapping();
    must(cluster, { method: "cleanup", ...other });
    waited(cluster);
    expect(codes(cluster)).toContain("FLAPPING");
  });
});

test("a cleanup ends the back-off that the next DC would resume", () => {
  const cluster = webCluster();
  const backOffs = () =>
    statusOf(cluster).nodes.flatMap(({ attributes }) => attributes["retry-web"] ?? []);
  for (const { world } of cluster.hosts)
    world.faults = (_, id, action) =>
      id === "web" && action === "start" ? { kind: "fail", rc: 1 } : undefined;
  must(cluster, { method: "fail", resource: "web", node: "node1", author: "ann" });
  cluster.runFor(120_000);
  must(cluster, { method: "cleanup", resource: "r1" });
  expect(backOffs()).not.toEqual([]);
  must(cluster, { method: "cleanup", resource: "web" });
  expect(backOffs()).toEqual([]);
});
