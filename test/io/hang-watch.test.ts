import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { packageFile } from "../../src/io/package-files.ts";

const SCRIPT = packageFile("agents/lib/bash/hang-watch");
let dir: string;
let children: ChildProcess[];

beforeEach(() => {
  children = [];
  dir = mkdtempSync(join(tmpdir(), "paceline-hang-"));
});

afterEach(() => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

function started(command: string, ...args: string[]): ChildProcess {
  const child = spawn(command, args, { stdio: "ignore" });
  children.push(child);
  return child;
}

function end(child: ChildProcess): Promise<string | number | null> {
  return new Promise((resolve) => child.once("exit", (code, signal) => resolve(signal ?? code)));
}

test("a daemon that stands still is ended once the others have missed it, and not before", async () => {
  const [soon, late] = [started("sleep", "60"), started("sleep", "60")];
  const watch = started("bash", SCRIPT, dir, String(soon.pid), "0.140");
  // An interval of ten seconds.
  started("bash", SCRIPT, dir, String(late.pid), "15.980");
  const ends = [end(soon), end(watch)];
  for (const child of [soon, late]) child.kill("SIGSTOP");
  expect(await Promise.all(ends)).toEqual(["SIGKILL", 0]);
  expect(existsSync(join(dir, "guardian.fire"))).toBe(true);
  expect(readFileSync(join(dir, "guardian.report"), "utf8")).toMatch(/^\S+ daemon-hung\n$/);
  // Both watches look twice a second.
  await sleep(1_000);
  expect([late.exitCode, late.signalCode]).toEqual([null, null]);
});

test("the grace period is read anew while the daemon stands still", async () => {
  const [held, plain] = [started("sleep", "60"), started("sleep", "60")];
  writeFileSync(join(dir, "guardian.patience"), "600000\n");
  started("bash", SCRIPT, dir, String(held.pid), "0.140");
  // Without a grace period, this one would be ended a second later than the first.
  started("bash", SCRIPT, mkdtempSync(join(dir, "plain-")), String(plain.pid), "1.000");
  for (const child of [held, plain]) child.kill("SIGSTOP");
  await end(plain);
  expect(held.signalCode).toBeNull();
  writeFileSync(join(dir, "guardian.patience"), "0\n");
  expect(await end(held)).toBe("SIGKILL");
});
