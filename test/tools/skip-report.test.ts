import { spawnSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";

test.each([
  ['lacks("no-such-program")', "", 0, "needs no-such-program"],
  ['lacks("no-such-program")', "true", 1, "needs no-such-program"],
  ['lacks(optional("a mainframe", () => false))', "true", 0, "needs a mainframe"],
  ["true", "true", 1, "needs an unnamed prerequisite"],
])("a test skipped by %s, with CI=%j, exits %i and is reported", (condition, CI, code, reason) => {
  const { path, remove } = scratchDirectory("paceline-skips");
  onTestFinished(remove);
  symlinkSync(join(ROOT, "node_modules"), join(path, "node_modules"));
  writeFileSync(
    join(path, "sample.test.ts"),
    `import { test } from "vitest";
    import { lacks, optional } from "${ROOT}/test/support/prerequisites.ts";
    test("runs", () => {});
    test["skipIf"](${condition})("is skipped", () => {});`,
  );
  const options = ["--no-cache", `--reporter=${ROOT}/test/support/run-summary.ts`];
  const { status, stdout } = spawnSync(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", "run", ...options],
    { cwd: path, env: { ...process.env, CI }, encoding: "utf8" },
  );
  expect(stdout).toContain(`  ${reason}\n    sample.test.ts (1)\n      is skipped\n`);
  expect(status).toBe(code);
});
