import { describe, expect, test } from "vitest";
import { pageState } from "../../src/daemon/web/page-state.ts";
import { resourcePast } from "../../src/daemon/web/resource-past.ts";
import type { TableRow } from "../../src/daemon/web/resource-table.ts";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import type { ResourceReport, StatusReport } from "../../src/model/reports/status-report.ts";
import { sampleReport, sampleResource } from "../monitoring/sample-report.ts";

const NOW = sampleReport().at;
const HOUR = 3_600_000;
const STOPPED = { role: "Stopped", nodes: [] } as const;
const WANTED = { ...STOPPED, stoppedReason: "no node may run it" } as const;

function table(
  rows: readonly Partial<ResourceReport>[],
  timeline: readonly TimelineEntry[] = [],
  changes: Partial<StatusReport> = {},
): TableRow[] {
  const resources = rows.map((row) =>
    sampleResource({ resource: row.id?.split(":")[0] ?? "vip", ...row }),
  );
  const report = sampleReport({ resources, ...changes });
  const source = { self: "n1", version: "1", ageMs: 0, peers: [], addresses: [], isAnswered: true };
  const past = resourcePast(report, timeline);
  const state = pageState({ ...source, report, timeline, past, places: new Map() }, NOW);
  return (state as { resources: TableRow[] }).resources;
}

const outline = (rows: readonly TableRow[]): string[] =>
  rows.map(({ depth, id, state, label }) => `${" ".repeat(depth)}${id}: ${state ?? label}`);

test.each<[string, string, Partial<ResourceReport>]>([
  ["Started", "good", {}],
  ["Started, unmanaged", "warn", { managed: false }],
  ["Stopped", "bad", WANTED],
  ["Stopped", "warn", { ...WANTED, awaitsTicket: "site" }],
  ["Stopped, unmanaged", "warn", { ...WANTED, managed: false }],
  ["Stopped on purpose", "off", { ...STOPPED, targetRole: "Stopped" }],
  ["Failed", "bad", { failed: true }],
  ["Blocked", "bad", { managed: false, blocked: { code: "X", reason: "", command: null } }],
  ["Unknown", "unknown", { mayRunOn: ["n1"] }],
  ["Starting", "warn", { pending: { operation: "start", node: "n1", since: NOW, timeoutMs: 1 } }],
  ["Started, with a problem", "bad", { trouble: { code: "ADDRESS_CONFLICT", node: "n1" } }],
])("a resource reads %s, in the colour %s", (state, tone, row) => {
  expect(table([row])).toMatchObject([{ state, tone }]);
});

test("a resource on an unreachable node has neither a node nor a time", () => {
  expect(table([{ mayRunOn: ["n1"] }])).toMatchObject([
    { nodes: [], since: null, notes: ["may run on n1"] },
  ]);
});

test("groups stay together, and those in trouble come first", () => {
  const rows = [{ id: "a" }, { id: "b", group: "g" }, { id: "c", group: "g", ...WANTED }];
  expect(outline(table(rows))).toEqual(["g: group", " b: Started", " c: Stopped", "a: Started"]);
});

test("a clone counts its instances, without the spare ones, and needs a primary if it is promotable", () => {
  const of = { clone: "set", promotable: true, role: "Unpromoted" } as const;
  const others = [
    { ...of, id: "db:1", nodes: ["n2"] },
    { ...of, id: "db:2", ...STOPPED },
  ];
  expect(outline(table([{ ...of, id: "db:0", role: "Promoted" }, ...others]))).toEqual([
    "db: 2 of 2 running",
    " db:0: Promoted",
    " db:1: Unpromoted",
  ]);
  expect(outline(table(others))).toEqual(["db: No primary", " db:1: Unpromoted"]);
  const off = { ...of, id: "db:0", ...STOPPED, targetRole: "Stopped" } as const;
  expect(outline(table([off]))).toEqual(["db: Stopped on purpose"]);
});

describe("the past", () => {
  const where = { resource: "vip", node: "n1" };
  const done = (hoursAgo: number, operation: string, incident?: string): TimelineEntry => ({
    ...{ at: NOW - hoursAgo * HOUR, message: "", ...where, operation },
    ...(incident === undefined ? { phase: "change" } : { phase: "recovery", incident }),
    fact: { code: "OPERATION_DONE", ...where, operation },
  });
  const failed = (hoursAgo: number, operation: string): TimelineEntry => ({
    ...done(hoursAgo, operation, "a"),
    phase: "fault",
    fact: { code: "OPERATION_FAILED", ...where, operation, rc: 1, status: 0, exitReason: "full" },
  });
  const DAY = [
    ...[done(18, "start"), done(12, "stop"), done(9, "start")],
    ...[failed(6, "monitor"), done(6, "stop", "a"), done(3, "start", "a")],
  ];

  test("is drawn only where the timeline covers it, and keeps a failure that was cleaned up", () => {
    const [row] = table([{}], DAY);
    expect(row?.day).toEqual({
      periods: [
        { kind: "up", from: 25, to: 100 },
        { kind: "planned", from: 50, to: 62.5 },
        { kind: "down", from: 75, to: 87.5 },
      ],
      caption: "down 3 h of 18 h",
      text: "In the last 18 h: 1 outage, down for 3 h, 83.3 % available, stopped or moved on purpose for 3 h. The time before is unknown.",
    });
    expect(row?.failure).toEqual({ at: NOW - 6 * HOUR, text: "monitor on n1: error (full)" });
  });

  test("ends a day ago", () => {
    const [row] = table([{}], [done(50, "start"), failed(30, "monitor"), done(18, "start", "a")]);
    expect(row?.day).toMatchObject({
      periods: [
        { kind: "up", from: 0, to: 100 },
        { kind: "down", from: 0, to: 25 },
      ],
      text: "In the last 24 h: 1 outage, down for 6 h, 75.0 % available.",
    });
  });

  test("is unknown without a timeline, before dropped entries, and on a node that is cut off", () => {
    expect(table([{}])[0]?.day?.periods).toEqual([]);
    expect(table([{}], DAY, { dc: null })[0]?.day?.periods).toEqual([]);
    const cut = [done(20, "start"), { ...done(6, "start"), omits: ["vip"] }];
    expect(table([{}], cut)[0]?.day?.periods).toEqual([{ kind: "up", from: 75, to: 100 }]);
  });

  test("gives the start of the outage while a retry runs or has just failed", () => {
    const retries = [done(9, "start"), failed(6, "monitor"), done(6, "stop"), failed(1, "start")];
    const pending = { operation: "start", node: "n1", since: NOW, timeoutMs: 20_000 };
    expect(table([{ pending }], retries)[0]?.since).toBe(NOW - 6 * HOUR);
    expect(table([{ failed: true }], retries)[0]?.since).toBe(NOW - 6 * HOUR);
  });
});
