import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { optimizerFlag } from "../../src/io/v8-flags.ts";
import { ROOT } from "../support/lab-commands.ts";

test("this Node.js knows the flag that makes it optimize late, and has the default that we return to", () => {
  const options = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });
  expect(options).toContain(`default: ${optimizerFlag(1)}\n`);
});

test("this Node.js knows the flag that makes it optimize functions singly", () => {
  const script = `(await import("${ROOT}/dist/io/v8-flags.js")).optimizeSingly()`;
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script]);
  expect([status, `${stderr}`]).toEqual([0, ""]);
});

test.each([
  { call: "", makesObjects: true },
  { call: "allocateAllObjects()", makesObjects: false },
])(
  "after $call, discarding optimized code makes objects: $makesObjects",
  ({ call, makesObjects }) => {
    const script = `import { allocateAllObjects } from "${ROOT}/dist/io/v8-flags.js";
    ${call};
    function hot(x) { const kept = { x }; const next = x + 1; return kept.x + next; }
    %PrepareFunctionForOptimization(hot);
    hot(1); hot(2); hot(3);
    %OptimizeFunctionOnNextCall(hot);
    hot(4); hot("another way");`;
    const args = [
      "--allow-natives-syntax",
      "--trace-deopt-verbose",
      "--input-type=module",
      "-e",
      script,
    ];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect(stderr).toBe("");
    expect(stdout).toMatch(/deoptimizing .*JSFunction hot/);
    expect(stdout.includes("Materialization")).toBe(makesObjects);
  },
);
