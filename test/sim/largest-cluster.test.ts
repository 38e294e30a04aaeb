import { expect, test } from "vitest";
import { graceCluster, holderOf, interrupt, isolate } from "./grace-cluster.ts";

test("64 nodes with default timing ride out an interruption, and replace a lost node", () => {
  const { cluster, acts, timeUntil } = graceCluster({ nodes: 64, fencing: "devices" });
  interrupt(cluster, "holder", 2_000);
  cluster.runFor(4_000);
  expect(acts).toEqual([]);

  isolate(cluster, "node1");
  expect(timeUntil(/^fence node1$/)).toBeGreaterThan(4_000);
  expect(timeUntil(/^start r1/)).toBeLessThan(5_000);
  expect(holderOf(cluster)?.name).not.toBe("node1");
  expect(acts.filter((act) => act.startsWith("fence"))).toEqual(["fence node1"]);
}, 240_000);
