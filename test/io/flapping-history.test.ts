import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { IncidentRecorder } from "../../src/controller/timeline/incident-recorder.ts";
import { TimelineFile } from "../../src/io/storage/timeline-file.ts";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { availabilityReport } from "../../src/monitoring/availability.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { availabilityView } from "../../src/views/reports/availability-view.ts";
import { NOW, report, resource } from "../cli/report-fixture.ts";

const FAILURES = 7_000;

/** db fails once. Afterwards web is down for one second in every thousand. */
function flapped() {
  const all: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1/1", (entry) => all.push(entry));
  for (let i = 0; i < FAILURES; i++) {
    const at = NOW - (FAILURES - i) * 1_000_000;
    for (const [operation, rc, afterMs] of [
      ["monitor", 7, 0],
      ["stop", 0, 10],
      ["start", 0, 1_000],
    ] as const) {
      const record = { id: "o", callId: 1, operation, intervalMs: 1, rc, status: 0 };
      recorder.result(
        { key: "1", node: "node1", resource: i === 0 ? "db" : "web", record, term: 1 },
        at + afterMs,
      );
    }
    recorder.settled(at + 1_000, []);
  }
  return { all, kept: recorder.timeline.last(10_000) };
}

function expectTrueReport(timeline: readonly TimelineEntry[]): void {
  expect(timeline.length).toBeLessThan(2 * FAILURES);
  const found = availabilityReport(
    report({ resources: [resource("db"), resource("web")] }),
    timeline,
    0,
  );
  expect(found.resources[0]).toMatchObject({ resource: "db", outages: 1, downMs: 1_000 });
  // The dropped failures must not count as uptime.
  expect(found.resources[1]?.availability).toBeCloseTo(0.999, 5);
  const shown = availabilityView(found, createPaint(false));
  expect(shown).toMatch(/web: \d+ more incidents since .*\n.*monitor of db failed/);
  expect(shown.split("\n").length).toBeLessThan(20);
}

test("a flapping resource displaces only its own history, in memory and on disk", async () => {
  const { all, kept } = flapped();
  expectTrueReport(kept);
  const directory = mkdtempSync(join(tmpdir(), "paceline-flapping-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const writer = new TimelineFile(directory, expect.fail);
  writer.load(0);
  for (let i = 0; i < all.length; i += 100) writer.keep(all.slice(i, i + 100));
  await writer.close();
  const reader = new TimelineFile(directory, expect.fail);
  const { entries } = reader.load(0);
  await reader.close();
  expectTrueReport(entries);
}, 30_000);
