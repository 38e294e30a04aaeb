import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";

const home = mkdtempSync(join(tmpdir(), "paceline-optimizer-test-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

/** Runs a function of that name often enough for V8 to optimize it. */
function hot(name: string): string {
  return `function ${name}(n) { let sum = 0; for (let i = 0; i < n; i++) sum += i % 7; return sum; }
    for (let i = 0; i < 2000; i++) ${name}(1000);`;
}

/** Which of the functions `hot…` V8 optimized. */
function optimizedBy(script: string): string[] {
  const args = ["--trace-opt", "--input-type=module", "-e", script];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(stderr).toBe("");
  return [...new Set(stdout.match(/(?<=JSFunction )hot\w+/g))].sort();
}

test.each([
  [10, ["hotInMain"]],
  [100, ["hotInMain", "hotInMessaging"]],
])("with advertisements every %i ms V8 optimizes %j", (advertIntervalMs, optimized) => {
  const threadFile = join(home, `thread${advertIntervalMs}.cjs`);
  writeFileSync(
    threadFile,
    `require("${ROOT}/dist/bundle/messaging-thread-start.cjs");
    ${hot("hotInMessaging")}
    throw new Error("done");`,
  );
  // The process ends by itself: the thread's error can arrive before the message that it has started.
  const script = `
    import { MessagingWorker } from "${ROOT}/dist/io/transport/messaging-worker.js";
    const nodes = [{ name: "a", addresses: [] }];
    new MessagingWorker({
      config: { cluster: "c", self: "a", nodes, transport: "unicast", advertIntervalMs: ${advertIntervalMs}, stuckAfterMs: 10000 },
      incarnation: 1,
      keys: [{ id: 1, secret: new Uint8Array(32) }],
      threadFile: new URL("file://${threadFile}"),
      onEvents() {},
      onStart() { ${hot("hotInMain")} },
      onFailure(error) { if (error.message !== "done") throw error; },
    });`;
  expect(optimizedBy(script)).toEqual(optimized);
});

test("it follows an interval that is changed", () => {
  const script = `
    import { ThreadOptimizer } from "${ROOT}/dist/io/runtime/thread-optimizer.js";
    const optimizer = new ThreadOptimizer();
    optimizer.follow(100);
    ${hot("hotAtFirst")}
    optimizer.follow(20);
    optimizer.follow(10);
    ${hot("hotMeanwhile")}
    optimizer.follow(1000);
    ${hot("hotAgain")}`;
  expect(optimizedBy(script)).toEqual(["hotAgain", "hotAtFirst"]);
});
