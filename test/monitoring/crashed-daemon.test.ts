import { expect, test } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { type AvailabilityReport, availabilityReport } from "../../src/monitoring/availability.ts";
import type { SimulatedHost } from "../sim/simulated-host.ts";
import { asked, clusterAtHome, HOME, statusOf } from "../sim/small-cluster.ts";

/** The report of a simulated cluster, after something has happened to the node that runs r1. */
function reportAfter(fault: (host: SimulatedHost) => void): AvailabilityReport {
  const cluster = clusterAtHome();
  const began = statusOf(cluster).at;
  fault(cluster.host(HOME));
  cluster.runFor(50);
  cluster.host(HOME).startDaemon();
  cluster.runFor(10_000);
  const reply = asked(cluster, { method: "timeline", limit: 1_000 });
  const timeline = (reply?.ok === true ? reply.result : []) as TimelineEntry[];
  expect(timeline.map(({ message }) => message)).toContain(`${HOME} is lost (restarted)`);
  return availabilityReport(statusOf(cluster), timeline, began);
}

test("a daemon that crashes and is back at once is an incident, and no down time", () => {
  expect(reportAfter((host) => host.crashDaemon())).toMatchObject({
    resources: [{ resource: "r1", downMs: 0, outages: 0, plannedMs: 0, availability: 1 }],
    incidents: [{ isFailover: false, left: false }],
  });
});

test("a machine that is back at once has lost its resources, which were down", () => {
  const { resources } = reportAfter((host) => {
    host.powerOff();
    host.powerOn(0);
  });
  expect(resources).toMatchObject([{ resource: "r1", outages: 1 }]);
});
