import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createServiceNotifier } from "../../src/io/host/service-notify.ts";

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-notify-"));
});

afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

test("without a service manager nothing happens", async () => {
  const notifier = createServiceNotifier({}, "/nonexistent");
  expect(notifier.active).toBe(false);
  await notifier.notify({ ready: true });
});

/** Writes what it is told into `log`. */
function fakeCommand(log: string): string {
  const fake = join(dir, "systemd-notify");
  writeFileSync(
    fake,
    `#!/bin/sh\nprintf '%s|' "$@" >>"${log}"\necho "$NOTIFY_SOCKET" >>"${log}"\n`,
  );
  chmodSync(fake, 0o755);
  return fake;
}

test("messages arrive in order, on one line each", async () => {
  const log = join(dir, "log");
  const fake = fakeCommand(log);
  const notifier = createServiceNotifier(
    { NOTIFY_SOCKET: "/run/x", PATH: process.env["PATH"] },
    fake,
  );
  await Promise.all([
    notifier.notify({ ready: true, status: "online,\n3 nodes" }),
    notifier.notify({ watchdog: true }),
    notifier.notify({}),
    notifier.notify({ stopping: true }),
  ]);
  expect(readFileSync(log, "utf8").split("\n")).toEqual([
    "--ready|STATUS=online, 3 nodes|/run/x",
    "WATCHDOG=1|/run/x",
    "STOPPING=1|/run/x",
    "",
  ]);
});

test("a machine without systemd-notify is no failure", async () => {
  const notifier = createServiceNotifier({ NOTIFY_SOCKET: "/run/x" }, join(dir, "absent"));
  await expect(notifier.notify({ ready: true })).resolves.toBeUndefined();
});

test("that it is ready is said until systemd has heard it", async () => {
  const log = join(dir, "log");
  const answers = [true, true, false];
  const notifier = createServiceNotifier(
    { NOTIFY_SOCKET: "/run/x", PATH: process.env["PATH"] },
    fakeCommand(log),
    () => Promise.resolve(answers.shift() ?? true),
  );
  await notifier.notify({ ready: true, status: "online" });
  const said = ["--ready|STATUS=online|/run/x", "--ready|/run/x", "--ready|/run/x", ""];
  expect(readFileSync(log, "utf8").split("\n")).toEqual(said);
});
