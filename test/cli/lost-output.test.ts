import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";
import { badNight } from "./report-fixture.ts";

vi.setConfig({ testTimeout: 60_000 });

const { daemon } = fakeDaemon();
const CLI = join(import.meta.dirname, "../../dist/cli/main.js");
const CHANGE = "property set maintenance-mode=true";
const APPLIED = { ok: true, result: { version: 2, unchanged: false, changes: [] } } as const;

beforeEach(() => {
  // Two nodes without fencing cause a warning, which is printed before the change.
  const text = "cluster: shop\nnodes: { node1: 10.0.0.1, node2: 10.0.0.2 }\n";
  daemon.answers = {
    "config-show": { ok: true, result: { version: 1, text } },
    "config-apply": APPLIED,
  };
});

function start(line: string, output: string): ChildProcess {
  const target = output === "closed" ? "pipe" : openSync("/dev/full", "w");
  const args = [CLI, "--run-dir", daemon.runDir, ...line.split(" ")];
  const child = spawn(process.execPath, args, { stdio: ["ignore", target, target] });
  if (target !== "pipe") closeSync(target);
  child.stdout?.destroy();
  child.stderr?.destroy();
  onTestFinished(() => void child.kill());
  return child;
}

async function exitOf(child: ChildProcess): Promise<number | null> {
  return (await once(child, "exit"))[0];
}

test.each(["closed", "full"])("a change is made although the output is %s", async (output) => {
  expect(await exitOf(start(CHANGE, output))).toBe(0);
  expect(
    daemon.requests.filter((each) => each.method === "config-apply" && !each.dryRun),
  ).toHaveLength(1);
});

test.each([
  [CHANGE, "closed", 4],
  ["status --check", "closed", 1],
  ["status --watch", "closed", 0],
  ["config show", "closed", 0],
  ["config show", "full", 1],
])("%s with a %s output exits with %i", async (line, output, exit) => {
  daemon.status = badNight();
  daemon.answers["config-apply"] = { ok: false, code: "NOT_QUORATE", message: "no quorum" };
  expect(await exitOf(start(line, output))).toBe(exit);
});

test("a change continues after a hang-up", async () => {
  const child = start(CHANGE, "closed");
  Object.defineProperty(daemon.answers, "config-apply", {
    get: () => child.kill("SIGHUP") && APPLIED,
  });
  expect(await exitOf(child)).toBe(0);
});
