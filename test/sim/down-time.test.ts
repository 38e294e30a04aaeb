import { expect, test } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { availabilityReport } from "../../src/monitoring/availability.ts";
import { asked, clusterAtHome, HOME, statusOf } from "./small-cluster.ts";

test("what a cluster tells of a lost node is enough to say how long a resource was down", () => {
  const cluster = clusterAtHome();
  const began = statusOf(cluster).at;
  cluster.host(HOME).powerOff();
  cluster.runFor(10_000);
  const reply = asked(cluster, { method: "timeline", limit: 1_000 });
  const timeline = (reply?.ok === true ? reply.result : []) as TimelineEntry[];
  const report = availabilityReport(statusOf(cluster), timeline, began);
  const [row] = report.resources;
  expect(row).toMatchObject({ resource: "r1", outages: 1, plannedMs: 0 });
  const restarted = timeline.findLast(({ operation }) => operation === "start")?.at ?? 0;
  const heard = timeline.findLast(({ phase }) => phase === "fault")?.at ?? 0;
  expect(row?.downMs).toBe(restarted - Math.max(began, heard));
  expect(row?.downMs).toBeLessThan(5_000);
  expect(report).toMatchObject({ failovers: 1, incidents: [{ isFailover: true, left: false }] });
});
