import { expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import type { ResourceReport, StatusReport } from "../../src/model/reports/status-report.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { statusView } from "../../src/views/status/status-view.ts";
import { report, resource, STOPPED } from "../cli/report-fixture.ts";

const UNKNOWN = {
  ...STOPPED,
  whyStopped: { code: "UNKNOWN", nodes: ["node2"] },
  stoppedReason: "the status of node2 has not arrived",
} as const;

const shown = (more: Partial<StatusReport>) => statusView(report(more), createPaint(false));

test("that no instance is promoted is said unless an instance of that clone is unknown", () => {
  const of = { clone: "db-set", promotable: true, role: "Unpromoted" } as const;
  const told = (other: ResourceReport) =>
    findProblems(report({ resources: [resource("db:0", of), other] })).map(({ text }) => text);
  expect(told(resource("web", UNKNOWN))).toEqual([
    "no instance of db-set is promoted",
    "nothing is known of web: the status of node2 has not arrived",
  ]);
  expect(told(resource("db:1", { ...of, ...UNKNOWN }))).toEqual([
    "nothing is known of db:1: the status of node2 has not arrived",
  ]);
});

test("the summary counts unknown resources apart", () => {
  const [web, ip] = [resource("web", UNKNOWN), resource("ip", UNKNOWN)];
  expect(shown({ resources: [web] })).toContain("nodes up, state of 1 resource unknown\n");
  expect(shown({ resources: [resource("db"), web, ip] })).toContain(
    "nodes up, 1 of 1 resource running, state of 2 resources unknown\n",
  );
});

test("without a DC, a resource that does not run here is unknown", () => {
  const stoppedReason = "there is no DC: nothing is decided";
  const web = resource("web", { ...STOPPED, whyStopped: { code: "NO_DC" }, stoppedReason });
  const text = shown({ dc: null, isOwnView: true, resources: [web] });
  expect(text).toMatch(/web +Unknown/);
  expect(text).toContain("1 problem; 3 of 3 nodes up, state of 1 resource unknown\n");
});
