import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { nodeFlagsOf } from "../../src/tools/node-flags.ts";

const MAIN = `${ROOT}/src/daemon/main.ts`;

const HOT_LOOP = `function hot(n) { let sum = 0; for (let i = 0; i < n; i++) sum += i % 7; return sum; }
  for (let i = 0; i < 5000; i++) hot(1000);`;

/** V8's log of optimizations in a worker thread. */
function optimizations(flags: readonly string[]): string {
  const script = `new worker_threads.Worker(${JSON.stringify(HOT_LOOP)}, { eval: true, execArgv: [] })`;
  return `${execFileSync(process.execPath, [...flags, "--trace-opt", "-e", script])}`;
}

test("the daemon's flags turn off TurboFan in worker threads", () => {
  expect(optimizations(["--single-threaded"])).toContain("target TURBOFAN");
  expect(optimizations(nodeFlagsOf(MAIN))).not.toContain("target TURBOFAN");
});

test("the line with the flags is short enough for Linux before 5.1", () => {
  expect(readFileSync(MAIN, "utf8").indexOf("\n")).toBeLessThanOrEqual(127);
});
