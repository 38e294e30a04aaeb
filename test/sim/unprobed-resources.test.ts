import { describe, expect, test } from "vitest";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import {
  asked,
  dcOf,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const NAMES = ["node1", "node2", "node3"];
const STICKY = "a: { agent: dummy, meta: { resource-stickiness: 100 } }";
const PROBE_MS = 1_500;

function textOf(resources: readonly string[], more = ""): string {
  return smallDefinition(NAMES, { resources: `  ${resources.join("\n  ")}\n` }) + more;
}

/** `b` has no stickiness, and runs on node1, which the planner would choose for `a` if `a` were stopped. */
function clusterWith(constraints: string): SimulatedCluster {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => textOf([STICKY]));
  cluster.startAll();
  cluster.runFor(5_000);
  cluster.host("node1").deliver({ kind: "shutdown", mode: "leave" });
  cluster.runFor(3_000);
  cluster.host("node1").startDaemon();
  cluster.runFor(5_000);
  const text = textOf([STICKY, "b: { agent: dummy }"], constraints);
  asked(cluster, { method: "config-apply", text, author: "ann" });
  cluster.runFor(1_500);
  expect(cluster.hosts.map(({ world }) => [...world.active().keys()].join())).toEqual([
    "b",
    "a",
    "",
  ]);
  return cluster;
}

/** Slows the probes down, and returns a list that collects the stops. */
function watchStops(cluster: SimulatedCluster): string[] {
  const stops: string[] = [];
  for (const host of cluster.hosts) {
    host.world.onRun = ({ action, resource }) => {
      if (action === "stop") stops.push(`${resource} on ${host.name}`);
      host.world.latencyMin = action === "monitor" ? PROBE_MS : 2;
    };
  }
  return stops;
}

function crashAndStart(host: SimulatedHost): void {
  host.crashDaemon();
  host.startDaemon();
}

const RESTARTS: [string, (cluster: SimulatedCluster) => void][] = [
  ["an upgrade", (cluster) => cluster.host("node2").upgradeDaemon(500)],
  ["a crash", (cluster) => crashAndStart(cluster.host("node2"))],
  [
    "an upgrade, with a new DC",
    (cluster) => {
      const dc = dcOf(cluster);
      cluster.host("node2").upgradeDaemon(500);
      cluster.runFor(1_000);
      dc.upgradeDaemon(100);
      cluster.runFor(400);
      expect(cluster.hosts.filter((host) => host !== dc)).toContain(dcOf(cluster));
    },
  ],
];

describe.each([
  ["balancing", ""],
  [
    "an optional anti-colocation",
    "constraints: { colocation: [ { resource: b, with: a, score: -50 } ] }\n",
  ],
  [
    "a mandatory anti-colocation",
    "constraints: { colocation: [ { resource: b, with: a, score: -INFINITY } ] }\n",
  ],
])("while a restarted daemon probes its resources, %s moves nothing", (_, constraints) => {
  test.each(RESTARTS)("after %s", (_, restart) => {
    const cluster = clusterWith(constraints);
    const stops = watchStops(cluster);
    restart(cluster);
    cluster.runFor(15_000);
    expect(stops).toEqual([]);
  });
});

test("a move that is asked for during those probes waits for them, and status says why", () => {
  const cluster = clusterWith("");
  const stops = watchStops(cluster);
  crashAndStart(cluster.host("node2"));
  const holds = () => statusOf(cluster)?.transition?.holds ?? [];
  expect(cluster.runUntil(() => holds().some(({ code }) => code === "UNPROBED"), 5_000)).toBe(true);
  const resources = [STICKY, "b: { agent: dummy }"];
  const text = textOf(
    resources,
    "constraints: { location: [ { resource: b, node: node3, score: 50 } ] }\n",
  );
  asked(cluster, { method: "config-apply", text, author: "ann" });
  cluster.runFor(100);
  expect([stops, holds()]).toEqual([[], [{ code: "UNPROBED", nodes: ["node2"] }]]);
  cluster.runFor(15_000);
  expect([stops, holds()]).toEqual([["b on node1"], []]);
});
