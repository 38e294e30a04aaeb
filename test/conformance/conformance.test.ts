import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { run } from "../../src/tools/lab/lab-commands.ts";
import { lacks, sharedData } from "../support/prerequisites.ts";

test.skipIf(lacks(sharedData("cts"), "python3"))(
  "as many of Pacemaker's scheduler cases pass as level.json records",
  async () => {
    const { stdout, stderr } = await run(process.execPath, [
      `${ROOT}/dist-test/conformance/run.js`,
    ]);
    expect(stdout, stderr).toContain("the committed level holds");
  },
  300_000,
);
