/** Prints the daemons' logs when a test fails, because a rare failure may be hard to reproduce. */
import { beforeEach } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => console.error(Lab.latest?.recentLogs() ?? ""));
});
