import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { optimizerFlag } from "../../src/io/v8-flags.ts";

test("this Node.js knows the flag that makes it optimize late, and has the default that we return to", () => {
  const options = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });
  expect(options).toContain(`default: ${optimizerFlag(1)}\n`);
});
