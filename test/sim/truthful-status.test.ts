import { expect, test } from "vitest";
import { verifyHealthy } from "../../src/cli/common/health-verdict.ts";
import { pageState } from "../../src/daemon/web/page-state.ts";
import { findProblems } from "../../src/health/problems.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { summaryOf } from "../../src/monitoring/availability.ts";
import { incidentsOf } from "../../src/monitoring/incidents.ts";
import { serviceRecord, serviceTimeline } from "../../src/monitoring/outages.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { timelineView } from "../../src/views/reports/timeline-view.ts";
import { statusView } from "../../src/views/status/status-view.ts";
import { graceCluster, isolate, timelineOf } from "./grace-cluster.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, statusOf } from "./small-cluster.ts";

const shown = (report: StatusReport) => statusView(report, createPaint(false));

function statusOn(cluster: SimulatedCluster, name: string): StatusReport {
  let report: StatusReport | undefined;
  cluster.host(name).request({ method: "status" }, (reply) => {
    if (reply.ok) report = reply.result as StatusReport;
  });
  cluster.runUntil(() => report !== undefined, 2_000, 10);
  return report!;
}

test.each(["none", "devices"] as const)(
  "a cut-off node does not know what its peers run (fencing: %s)",
  (fencing) => {
    const { cluster } = graceCluster({ nodes: 3, fencing });
    isolate(cluster, "node3");
    cluster.runFor(2_000);
    const during = shown(statusOn(cluster, "node3"));
    expect(during).toMatch(/r1 +Unknown .* may run on node1/);
    expect(during).toMatch(/node1 .*unreachable from this side/);
    expect(during).not.toContain("lost");
    expect(during).toContain("state of 2 resources unknown");
  },
);

test.each(["none", "devices"] as const)(
  "the resources of a silent holder are unknown until they are recovered (fencing: %s)",
  (fencing) => {
    const { cluster } = graceCluster({ nodes: 3, fencing });
    isolate(cluster, "node1");
    cluster.runFor(2_000);
    expect(findProblems(statusOf(cluster))).toContainEqual(
      expect.objectContaining({
        severity: "error",
        text: "node1 cannot be reached, so the state of ip, r1 is unknown",
      }),
    );
    cluster.runFor(20_000);
    const report = statusOf(cluster);
    expect(shown(report)).toContain("2 of 2 resources running");
    const source = {
      self: "node2",
      version: "1",
      ageMs: 0,
      peers: [],
      timeline: [],
      addresses: [],
    };
    expect(
      pageState({ ...source, report, isAnswered: true, places: new Map() }, report.at),
    ).toMatchObject({
      nodes: [
        { isUnreachable: fencing === "none" },
        { isUnreachable: false },
        { isUnreachable: false },
      ],
    });
  },
);

test.each([
  ["a clone", "", "4 of 5"],
  [
    "a clone that is banned there",
    "location: [{ resource: set, node: node3, score: -INFINITY }]",
    "4 of 4",
  ],
  [
    "a clone that follows a single resource",
    "colocation: [{ resource: set, with: db, score: INFINITY }]",
    "3 of 3",
  ],
])("the count includes the instances of a lost node: %s", (_, constraints, count) => {
  const resources = `  c: { agent: dummy }\n  set: { clone: c }\nconstraints: { ${constraints} }\n`;
  const { cluster } = graceCluster({ nodes: 3, fencing: "devices", resources });
  isolate(cluster, "node3");
  cluster.runFor(10_000);
  expect(shown(statusOf(cluster))).toContain(`${count} resources running`);
});

test("--wait accepts resources that lack a ticket, and their dependents, but no others", () => {
  const resources = `  a: { agent: dummy }
  b: { agent: dummy }
  c: { agent: dummy }
  s: { agent: stateful }
  set: { clone: s, meta: { promotable: true } }
  banned: { agent: dummy }
constraints:
  ticket: [{ ticket: site, resource: a }, { ticket: site, resource: "set:Promoted" }]
  colocation: [{ resource: c, with: b, score: INFINITY }]
  order: [{ first: a, then: b }, { first: banned, then: a }]
  location: [{ resource: banned, rule: "defined #uname", score: -INFINITY }]
`;
  const { cluster } = graceCluster({ nodes: 3, fencing: "none", resources });
  cluster.runFor(40_000);
  const failing = () =>
    ["a", "b", "c", "set", "banned"].filter(
      (id) => verifyHealthy("well", id)(statusOf(cluster)) !== "well",
    );
  expect(failing()).toEqual(["banned"]);
  asked(cluster, { method: "ticket", action: "grant", ticket: "site", author: "ann" });
  cluster.runFor(5_000);
  // The simulated agent sets no promotion score.
  expect(failing()).toEqual(["a", "b", "c", "set", "banned"]);
});

test("an outage counts from the last good monitor", () => {
  const resources = "  web: { agent: dummy, prefer: [node2], operations: { monitor: 10s } }\n";
  const { cluster, timeUntil } = graceCluster({ nodes: 3, fencing: "none", resources });
  cluster.runFor(5_000);
  cluster.host("node2").world.kill("web");
  const realMs = timeUntil(/start web/);
  expect(realMs).toBeGreaterThan(5_000);
  cluster.runFor(2_000);
  const { resources: rows, at } = statusOf(cluster);
  const timeline = timelineOf(cluster);
  const [outage] = serviceRecord(
    rows.filter(({ id }) => id === "web"),
    serviceTimeline(timeline),
    at,
    false,
  )!.outages;
  expect(outage!.to - outage!.from).toBeGreaterThan(realMs);
  expect(outage!.to - outage!.from).toBeLessThan(11_000);
  expect(incidentsOf(timeline)[0]?.phases[0]).toMatchObject({
    phase: "detection",
    from: outage!.from,
  });
  expect(timelineView(timeline, at, createPaint(false))).toContain("unnoticed for up to 10");
});

test.each(["4s", "0s"])(
  "the wait for a release is not counted as decision (grace period: %s)",
  (grace) => {
    const { cluster } = graceCluster({
      nodes: 3,
      fencing: "none",
      properties: `grace-period: ${grace}`,
    });
    isolate(cluster, "node1");
    cluster.runFor(10_000);
    const timeline = timelineOf(cluster);
    const spans = new Map(
      summaryOf(incidentsOf(timeline)[0]!).phases.map(({ phase, ms }) => [phase, ms]),
    );
    expect(spans.get("release")).toBeGreaterThan(100);
    expect(spans.get("decision")).toBeLessThan(50);
    expect(timelineView(timeline, 0, createPaint(false))).toMatch(/release +waited for node1/);
  },
);
