import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { lacks } from "../support/prerequisites.ts";
import { RECORDING } from "./file-recorder.ts";
import { readResults } from "./step-results.ts";

const COPIED = ["src/tools/build/checkout.ts", "test/support/run-summary.ts"].concat(
  ["file-recorder", "step-results", "tested-commit"].map((name) => `test/release/${name}.ts`),
);

const BODIES = {
  passes: 'test("a", () => {});',
  fails: 'test("a", () => { throw new Error("no"); });',
  skips: 'test("a", () => {}); test("b", (context) => context.skip());',
  rejects:
    'test("a", async () => { Promise.reject(new Error("no")); await new Promise(setImmediate); });',
};

test.skipIf(lacks("git"))("each file gets its result, unless the checkout has changed", () => {
  const { path: root, remove } = scratchDirectory("paceline-recorder");
  onTestFinished(remove);
  for (const file of COPIED) cpSync(join(ROOT, file), join(root, file));
  for (const [name, body] of Object.entries(BODIES))
    writeFileSync(join(root, `${name}.test.js`), `import { test } from "vitest";\n${body}`);
  symlinkSync(join(ROOT, "node_modules"), join(root, "node_modules"));
  writeFileSync(join(root, ".gitignore"), "node_modules\nresults\n");
  const git = (line: string) =>
    `${execFileSync("git", line.split(" "), { cwd: root, stdio: "pipe" })}`;
  git("init");
  git("add .");
  git("-c user.name=test -c user.email=test@localhost commit -m Test");
  const path = join(root, "results");
  const recording = { path, part: "tier", commit: git("rev-parse HEAD").trim(), host: "here" };
  const runVitest = () =>
    spawnSync(
      process.execPath,
      [
        "node_modules/vitest/vitest.mjs",
        "run",
        "--no-cache",
        "--reporter=./test/release/file-recorder.ts",
        ".test.js",
      ],
      { cwd: root, env: { ...process.env, [RECORDING]: JSON.stringify(recording) } },
    );

  runVitest();
  const results = readResults(path);
  const latest = Object.fromEntries(results.map((each) => [each.step, each]));
  expect(latest).toMatchObject({
    "passes.test.js": { hasPassed: true, counts: { tests: 1 }, skips: [] },
    "fails.test.js": { hasPassed: false },
    "skips.test.js": { hasPassed: true, skips: [{ tests: 1, needs: ["an unnamed prerequisite"] }] },
    "rejects.test.js": { hasPassed: false },
  });

  writeFileSync(join(root, "fails.test.js"), "");
  runVitest();
  expect(readResults(path)).toEqual(results);
});
