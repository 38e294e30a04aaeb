import { describe, expect, test } from "vitest";
import { isolate } from "./grace-cluster.ts";
import { dcOf } from "./small-cluster.ts";
import { WATCHDOG, type WatchedSetup, watchedCluster } from "./watched-cluster.ts";

const STOPS = ["stop r2 node1", "stop r1 node1"];

/** The watchdog fires after 5 s, and each stop takes 12 s. */
function withSlowStops(setup: WatchedSetup = {}) {
  const watched = watchedCluster({ properties: WATCHDOG, fencing: "", ...setup });
  watched.holder.world.latencyMin = 12_000;
  return watched;
}

describe("a clean stop that ends the quorum of a cluster with watchdogs", () => {
  test.each([
    { steps: [["node2"], ["node3"], ["node1"]] },
    { steps: [["node3"], ["node2"], ["node1"]] },
    { steps: [["node2", "node3"], ["node1"]] },
    { steps: [["node1", "node2", "node3"]] },
    { steps: [["node2"], ["node3", "node1"]] },
    { steps: [["node2"], ["node3"], ["node1"]], hasWitness: true },
    { steps: [["node2", "node3", "node4"], ["node1"]], nodes: 5 },
  ])("resets no node during a slow stop: %j", ({ steps, ...setup }) => {
    const { cluster, acts, leave } = withSlowStops(setup);
    for (const names of steps) {
      leave(...names);
      cluster.runFor(1_000);
    }
    cluster.runFor(30_000);
    expect(acts).toEqual(STOPS);
  });

  test("is explained in status, and the leaving DC sees it through", () => {
    const { cluster, acts, leave, warning } = withSlowStops();
    const dc = dcOf(cluster);
    expect(dc.name).toBe("node2");
    leave("node3");
    dc.deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(20_000);
    expect(warning("WINDING_DOWN")?.message).toContain("no quorum once node2 has left");
    expect(dcOf(cluster)).toBe(dc);
    expect(acts).toEqual(STOPS);
  });

  test.each([false, true])(
    "lets the others recover without the last node (witness: %s)",
    (hasWitness) => {
      const { cluster, holder, leave, until } = withSlowStops({ hasWitness });
      for (const name of ["node2", "node3", "node1"]) leave(name);
      holder.powerOff();
      for (const name of ["node2", "node3"]) cluster.host(name).startDaemon();
      until(/start r1 node[23]/, 60_000);
    },
  );

  test("keeps frozen resources running, and nobody relies on their node's watchdog", () => {
    const { cluster, acts, leave } = withSlowStops({
      properties: `${WATCHDOG}, no-quorum-policy: freeze`,
    });
    for (const name of ["node2", "node3"]) leave(name);
    isolate(cluster, "node1");
    for (const name of ["node2", "node3"]) cluster.host(name).startDaemon();
    cluster.runFor(90_000);
    expect(acts).toEqual([]);
  });
});

test.each([
  { nodes: 3, leavers: ["node2"] },
  { nodes: 2, leavers: ["node2"], quorum: "disk: /dev/sdb" },
  { nodes: 4, leavers: ["node2", "node3"] },
])("a clean stop that keeps the quorum stops nothing: %j", ({ leavers, ...setup }) => {
  const { cluster, acts, leave } = withSlowStops(setup);
  leave(...leavers);
  cluster.runFor(30_000);
  expect(acts).toEqual([]);
});
