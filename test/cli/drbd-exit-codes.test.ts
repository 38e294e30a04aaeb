import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";

test("without a daemon, unfence-peer exits with no code after which DRBD would continue", () => {
  const args = [`${ROOT}/dist/cli/main.js`, "--run-dir", "/nonexistent", "drbd", "unfence-peer"];
  const result = spawnSync(process.execPath, args, {
    env: { DRBD_RESOURCE: "nfs" },
    encoding: "utf8",
  });
  expect(result).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("no paceline daemon"),
  });
});
