import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { RestartDeadline } from "../../src/io/guardian/restart-deadline.ts";

const UNTIL = 6_000.5;
const SEATS = ["node1", "node2"];

function saved() {
  const runDir = mkdtempSync(join(tmpdir(), "paceline-restart-"));
  onTestFinished(() => rmSync(runDir, { recursive: true }));
  new RestartDeadline(runDir).save(UNTIL, SEATS);
  return { runDir, next: new RestartDeadline(runDir), deadline: join(runDir, "awaited-until") };
}

test("the next daemon reads the deadline and the seats once", () => {
  const { next } = saved();
  expect(next.take(0)).toEqual({ awaitedUntil: UNTIL, seats: SEATS });
  expect(next.take(0)).toEqual({});
});

test("a daemon that starts after the deadline inherits nothing", () => {
  const { runDir, next } = saved();
  expect(next.take(UNTIL)).toEqual({});
  expect(readdirSync(runDir)).toEqual([]);
});

test("the deadline file holds only a number, as release 0.4 expects", () => {
  expect(Number(readFileSync(saved().deadline, "utf8"))).toBe(UNTIL);
});

test("seats from before a restart that release 0.4 announced are ignored", () => {
  const { next, deadline } = saved();
  writeFileSync(deadline, "9000\n");
  expect(next.take(0)).toEqual({ awaitedUntil: 9_000, seats: [] });
});
