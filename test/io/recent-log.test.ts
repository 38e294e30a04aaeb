import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseLog } from "../../src/io/log/log-lines.ts";
import { RecentLog, readLog } from "../../src/io/log/recent-log.ts";

let runDir: string;
beforeEach(() => {
  runDir = mkdtempSync(join(tmpdir(), "paceline-recent-"));
});
afterEach(() => rmSync(runDir, { recursive: true, force: true }));

const AT = Date.parse("2026-11-21T10:00:00.000Z");
const line = (second: number, text: string): string =>
  `${new Date(AT + second * 1_000).toISOString()} info  node1: ${text}\n`;

test("the next daemon goes on where one ended, and what is asked for is cut out", async () => {
  const first = new RecentLog(runDir);
  first.write(line(0, "one"));
  first.write(line(10, "two\nin two lines"));
  new RecentLog(runDir).write(line(20, "three"));
  expect(await readLog(runDir, AT, AT + 10_000)).toBe(
    `${line(0, "one")}${line(10, "two\nin two lines")}`,
  );
  expect(await readLog(runDir, AT + 11_000, AT + 60_000)).toBe(line(20, "three"));
});

test("it takes a megabyte at most, and has the newest", async () => {
  const log = new RecentLog(runDir);
  const long = "x".repeat(10_000);
  for (let second = 0; second < 300; second++) log.write(line(second, long));
  const sizes = ["recent.log", "recent.log.1"].map((name) => statSync(join(runDir, name)).size);
  expect(Math.max(...sizes)).toBeLessThan(550_000);
  const kept = await readLog(runDir, AT + 250_000, AT + 400_000);
  expect(parseLog(kept).messages.map(({ at }) => (at - AT) / 1_000)).toEqual(
    Array.from({ length: 50 }, (_, index) => 250 + index),
  );
});

test("lines of a journal have times too", () => {
  const journal = "2026-11-21T11:00:05.123456+0100 host pacelined[7]: hello\n";
  expect(parseLog(`no entries before\n${journal}`)).toEqual({
    preface: "no entries before\n",
    messages: [{ at: AT + 5_123, text: journal }],
  });
});
