import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { lacks, optional } from "../support/prerequisites.ts";

test("this Node.js knows the flag that makes it optimize functions singly", () => {
  const script = `(await import("${ROOT}/dist/io/runtime/v8-flags.js")).optimizeSingly()`;
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script]);
  expect([status, `${stderr}`]).toEqual([0, ""]);
});

test.each([
  { call: "", makesObjects: true },
  { call: "allocateAllObjects()", makesObjects: false },
])(
  "after $call, discarding optimized code makes objects: $makesObjects",
  ({ call, makesObjects }) => {
    const script = `import { allocateAllObjects } from "${ROOT}/dist/io/runtime/v8-flags.js";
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

test.skipIf(lacks(optional("Node.js 20", () => process.versions.node.startsWith("20.")))).each([
  { call: "", shrinks: true },
  { call: "keepYoungGeneration()", shrinks: false },
])("after $call, a collection gives young memory back: $shrinks", ({ call, shrinks }) => {
  const script = `import { getHeapSpaceStatistics } from "node:v8";
    import { keepYoungGeneration } from "${ROOT}/dist/io/runtime/v8-flags.js";
    ${call};
    const size = () => getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size;
    let least = Infinity;
    // V8 goes by the bytes made in a millisecond.
    for (let i = 0; i < 12; i++) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      gc({ type: "minor" });
      least = Math.min(least, size());
    }
    console.log(least / 2 ** 20, Math.random());`;
  const args = ["--expose-gc", "--max-semi-space-size=1", "--input-type=module", "-e", script];
  const run = () => execFileSync(process.execPath, args, { encoding: "utf8" }).split(" ");
  const [[megabytes, random], [, other]] = [run(), run()];
  expect(Number(megabytes)).toBe(shrinks ? 1 : 2);
  expect(random).not.toBe(other);
});
