import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

const BASE = [
  "nodes a b c",
  "primitive web",
  "primitive ip",
  "attributes a paceline-unready-ip=true",
];
const GROUP = ["group all web ip", "location all a 100"];
const COLOCATED = ["colocation ip with web INFINITY", "location web a 100"];
const ON_B = ["is web started b", "is ip started b"];

test.each([
  ["a failback waits", [...GROUP, ...ON_B], "b"],
  ["a ready node can still be preferred", [...GROUP, ...ON_B, "location all c 50"], "c"],
  ["a start avoids the node", GROUP, "b"],
  ["a failover tries it last", [...GROUP, "offline b", "offline c"], "a"],
  ["a negative score stays a ban", [...GROUP, "location all b -1", "offline c"], "a"],
  ["a forced move happens", [...GROUP, ...ON_B, "location web a INFINITY"], "a"],
  ["a running group is not moved", [...GROUP, "is web started a"], "a"],
  ["a colocated service stays too", [...COLOCATED, ...ON_B, "offline c"], "b"],
  ["a colocated service chooses its own next node", COLOCATED, "a"],
])("while a preferred node is unready, %s", (_, lines, node) => {
  const cluster = new SmallCluster();
  for (const line of [...BASE, ...lines]) cluster.line(line);
  const { placements } = plan(cluster.definition(), cluster.status(), NOW_SECONDS * 1000);
  expect(placements.flatMap(({ next }) => next.nodes)).toEqual([node, node]);
});
