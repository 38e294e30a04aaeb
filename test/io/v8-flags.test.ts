import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { optimizerFlag } from "../../src/io/v8-flags.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { lacks, optional } from "../support/prerequisites.ts";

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

test.skipIf(lacks(optional("Node.js 20", () => process.versions.node.startsWith("20.")))).each([
  { call: "", shrinks: true },
  { call: "keepYoungGeneration()", shrinks: false },
])("after $call, a collection gives young memory back: $shrinks", ({ call, shrinks }) => {
  const script = `import { getHeapSpaceStatistics } from "node:v8";
    import { keepYoungGeneration } from "${ROOT}/dist/io/v8-flags.js";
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

test("a calm messaging thread shrinks its heap among few nodes, and not among many", () => {
  const thread = `import { PerformanceObserver, constants } from "node:perf_hooks";
    import { parentPort, workerData } from "node:worker_threads";
    globalThis.kept = Array.from({ length: 50_000 }, (_, i) => ({ i }));
    parentPort.postMessage({ kind: "started" });
    const tell = () => parentPort.postMessage({ kind: "interim", frames: workerData.config.nodes.length });
    setInterval(() => undefined, 100);
    new PerformanceObserver((list) => {
      if (list.getEntries().some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) tell();
    }).observe({ type: "gc" });`;
  const script = `import { MessagingWorker } from "${ROOT}/dist/io/messaging-worker.js";
    const start = (count) => new Promise((onStart) => new MessagingWorker({
      config: { nodes: Array(count).fill({}) },
      threadFile: new URL(${JSON.stringify(`data:text/javascript,${encodeURIComponent(thread)}`)}),
      onStart,
      onInterim(nodes) { console.log(nodes); process.exit(); },
      onFailure(error) { throw error; },
    }));
    await start(10);
    await start(9);`;
  // The thread that was made first would be the first to do it.
  const args = ["--input-type=module", "-e", script];
  expect(`${execFileSync(process.execPath, args, { timeout: 140_000 })}`).toBe("9\n");
}, 150_000);
