import { expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { graceCluster } from "./grace-cluster.ts";

/** The remedies that node3 shows after node1 and node2 have lost power. */
function adviceAfterLoss(nodes: number): string {
  const { cluster } = graceCluster({ nodes, fencing: "devices" });
  for (const name of ["node1", "node2"]) cluster.host(name).powerOff();
  cluster.runFor(10_000);
  let report: unknown;
  cluster.host("node3").request({ method: "status" }, (reply) => {
    report = reply.ok && reply.result;
  });
  cluster.runFor(100);
  return findProblems(report as StatusReport)
    .map(({ help }) => help)
    .join("\n");
}

test("a minority is advised to recover the cluster, not to confirm a node", () => {
  const advice = adviceAfterLoss(3);
  expect(advice).toContain("paceline cluster recover");
  expect(advice).not.toContain("fence confirm");
});

test("half of the votes are advised to confirm a node", () => {
  expect(adviceAfterLoss(4)).toContain("paceline fence confirm");
});
