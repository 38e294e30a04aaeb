import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { nodeFlagsOf } from "../../src/tools/node-flags.ts";
import { lacks, REAL_TIME } from "../support/prerequisites.ts";

/** On its one processor no helper runs unless the main thread waits. */
const SCRIPT = `const { execFileSync } = require("node:child_process");
  const { readFileSync } = require("node:fs");
  const waits = () => readFileSync("/proc/thread-self/status", "utf8").match(/^voluntary_ctxt_switches:\\s+(\\d+)/m)[1];
  const [first, ...others] = Array.from({ length: 6 }, (_, i) => {
    const add = new Function("a", "return a + " + i);
    %PrepareFunctionForOptimization(add);
    add(1); add(2);
    return add;
  });
  const optimize = (add) => { %OptimizeFunctionOnNextCall(add, "concurrent"); add(3); };
  optimize(first);
  %WaitForBackgroundOptimization();
  execFileSync("chrt", ["--fifo", "--pid", "1", String(process.pid)]);
  const before = waits();
  others.forEach(optimize);
  console.log(waits() - before);`;

test.skipIf(lacks(REAL_TIME))("the main thread hands work to V8's helpers without waiting", () => {
  const processor = /Cpus_allowed_list:\s+(\d+)/.exec(
    readFileSync("/proc/self/status", "utf8"),
  )![1]!;
  const flags = [...nodeFlagsOf(`${ROOT}/src/daemon/main.ts`), "--allow-natives-syntax"];
  const args = ["--cpu-list", processor, process.execPath, ...flags, "-e", SCRIPT];
  const waits = () => Number(execFileSync("taskset", args, { encoding: "utf8" }));
  // A page that has to be read from the disk is a wait too.
  expect(Math.min(waits(), waits(), waits())).toBe(0);
});
