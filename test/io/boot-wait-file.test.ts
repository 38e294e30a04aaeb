import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { BootWaitFile } from "../../src/io/storage/boot-wait-file.ts";

function machine() {
  const runDir = mkdtempSync(join(tmpdir(), "paceline-boot-"));
  onTestFinished(() => rmSync(runDir, { recursive: true }));
  return {
    daemon: (boot = "a") => new BootWaitFile(runDir, boot, expect.fail),
    startGuardian: () => writeFileSync(join(runDir, "guardian.token"), "1\n"),
  };
}

test("the wait applies to every daemon of a boot until one ends it", () => {
  const { daemon, startGuardian } = machine();
  expect(daemon().begin()).toBe(true);
  startGuardian();
  expect(daemon().begin()).toBe(true);
  daemon().end();
  expect(daemon().begin()).toBe(false);
});

test("another boot id restarts the wait in a run directory that survives boots", () => {
  const { daemon } = machine();
  daemon().end();
  expect(daemon("b").begin()).toBe(true);
});

test("an upgrade from a running 0.3 is not a boot", () => {
  const { daemon, startGuardian } = machine();
  startGuardian();
  expect(daemon().begin()).toBe(false);
});
