import { expect, test } from "vitest";
import { verifyHealthy } from "../../src/cli/common/health-verdict.ts";
import { findProblems } from "../../src/health/problems.ts";
import type { ResourceReport } from "../../src/model/reports/status-report.ts";
import { NOW, report, resource, STOPPED } from "../cli/report-fixture.ts";

const WAITING = { ...STOPPED, stoppedReason: "is to start on node2" };
const CLONE = { clone: "db-set" };
const REPLICA = { ...CLONE, promotable: true, role: "Unpromoted" } as const;

function running(operation: string) {
  return { pending: { operation, node: "node1", since: NOW, timeoutMs: 20_000 } };
}

function duringTransition(...resources: ResourceReport[]) {
  const transition = { ...report().transition, state: "running", startedAt: NOW } as const;
  return report({ resources, transition });
}

const worst = (...rows: ResourceReport[]) => findProblems(duringTransition(...rows))[0]?.severity;

test.each([
  ["waits for its start", WAITING],
  ["is starting", running("start")],
  ["is stopping for a move", running("stop")],
  ["is being probed", { ...STOPPED, ...running("monitor") }],
  ["is being recovered", { failed: true }],
])("a resource that %s is an error, unless another instance serves", (_, state) => {
  expect(worst(resource("db", state))).toBe("error");
  const instance = (id: string) => resource(id, { ...CLONE, ...state });
  expect(worst(instance("db:0"), instance("db:1"))).toBe("error");
  expect(worst(instance("db:0"), resource("db:1", CLONE))).toBe("warn");
});

test.each([
  ["a monitor", running("monitor")],
  ["a live migration", running("migrate_to")],
  ["a requested stop", { ...running("stop"), targetRole: "Stopped" }],
] as const)("%s is not an outage", (_, state) => {
  expect(worst(resource("db", state))).toBeUndefined();
});

test.each([
  ["is not chosen yet", {}],
  ["is being promoted", { role: "Promoted", ...running("promote") }],
  ["is being demoted", { role: "Promoted", ...running("demote") }],
  ["has failed", { role: "Promoted", failed: true }],
] as const)("a clone whose primary %s is an error, but does not fail --wait", (_, state) => {
  const rows = [resource("db:0", { ...REPLICA, ...state }), resource("db:1", REPLICA)];
  expect(worst(...rows)).toBe("error");
  expect(verifyHealthy("done")(duringTransition(...rows))).toBe("done");
});
