import { expect, test } from "vitest";
import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { EventCounts } from "../../src/monitoring/event-counts.ts";
import { incidentsOf } from "../../src/monitoring/incidents.ts";

const START = 1_000_000;

/** n1 dies with the address, and n2 takes it. */
const FAILOVER: readonly TimelineEntry[] = [
  { at: START, incident: "i", phase: "fault", message: "", node: "n1" },
  { at: START + 150, incident: "i", phase: "detection", message: "", node: "n1" },
  { at: START + 160, incident: "i", phase: "decision", message: "" },
  { at: START + 200, incident: "i", phase: "recovery", message: "", node: "n2", resource: "vip" },
  { at: START + 260, incident: "i", phase: "recovery", message: "", node: "n2", resource: "web" },
  { at: START + 260, incident: "i", phase: "stable", message: "" },
];

function samplesOf(counts: EventCounts, name: string): Record<string, number> {
  const found = counts.metrics().find((metric) => metric.name === name);
  return Object.fromEntries(
    (found?.samples ?? []).map(({ labels, value, suffix = "" }) => [
      `${Object.values(labels).join()}${suffix}`,
      value,
    ]),
  );
}

test("the phases of an incident follow each other without gaps", () => {
  const [incident] = incidentsOf(FAILOVER);
  expect(incident).toMatchObject({ from: START, to: START + 260, isFailover: true, left: false });
  expect(incident?.phases.map(({ phase, from, to }) => [phase, to - from])).toEqual([
    ["detection", 150],
    ["decision", 10],
    ["recovery", 100],
    ["stable", 0],
  ]);
});

test("an incident whose beginning is forgotten is none, and a restart in place is no failover", () => {
  expect(incidentsOf(FAILOVER.slice(1))).toEqual([]);
  const inPlace = FAILOVER.map((entry) => (entry.node ? { ...entry, node: "n1" } : entry));
  expect(incidentsOf(inPlace)[0]?.isFailover).toBe(false);
});

test("an incident is counted once it is over, once, and only if this daemon has lived then", () => {
  const counts = new EventCounts(START);
  counts.incidents(FAILOVER.slice(0, 4));
  expect(samplesOf(counts, "paceline_incidents_total")["failover,settled"]).toBe(0);
  counts.incidents(FAILOVER);
  counts.incidents(FAILOVER);
  expect(samplesOf(counts, "paceline_incidents_total")["failover,settled"]).toBe(1);
  const phases = samplesOf(counts, "paceline_incident_phase_duration_seconds");
  expect(phases["failover,detection_sum"]).toBe(0.15);
  const later = new EventCounts(START + 1_000);
  later.incidents(FAILOVER);
  expect(samplesOf(later, "paceline_incidents_total")["failover,settled"]).toBe(0);
  expect(samplesOf(later, "paceline_last_failover_timestamp_seconds")).toEqual({ "": 1_000.26 });
});

test("operations are counted by result: a probe that finds nothing is right, a monitor is not", () => {
  const counts = new EventCounts(START);
  const run = (action: string, rc: number | undefined, interval = "0", reason = "exited") => {
    const env = { OCF_RESKEY_CRM_meta_interval: interval };
    const command = { action, resource: "web", env } as unknown as AgentCommand;
    counts.ended(command, { rc, reason, durationMs: 500 } as AgentOutcome);
  };
  run("monitor", 7);
  run("monitor", 7, "10000");
  run("start", 0);
  run("stop", undefined, "0", "timeout");
  run("meta-data", 0);
  expect(samplesOf(counts, "paceline_operations_total")).toEqual({
    "web,monitor,ok": 1,
    "web,monitor,failed": 1,
    "web,start,ok": 1,
    "web,stop,timeout": 1,
  });
  const durations = samplesOf(counts, "paceline_operation_duration_seconds");
  expect(durations["web,monitor_sum"]).toBe(1);
});

test.each([
  ["0", 7, 190, "ok"],
  ["0", 7, 191, "ok"],
  ["10000", 0, 190, "ok"],
  ["10000", 8, 191, "ok"],
  ["10000", 8, 190, "failed"],
  ["10000", 7, 190, "failed"],
])(
  "degraded is active: at interval %s, expected %i, %i is %s",
  (interval, expectedRc, rc, result) => {
    const counts = new EventCounts(START);
    const env = { OCF_RESKEY_CRM_meta_interval: interval };
    const command = { action: "monitor", resource: "web", env, expectedRc };
    counts.ended(
      command as unknown as AgentCommand,
      { rc, reason: "exited", durationMs: 1 } as AgentOutcome,
    );
    expect(samplesOf(counts, "paceline_operations_total")).toEqual({
      [`web,monitor,${result}`]: 1,
    });
  },
);
