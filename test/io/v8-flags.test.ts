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
