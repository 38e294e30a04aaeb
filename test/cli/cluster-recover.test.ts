import { beforeEach, expect, test } from "vitest";
import { EXIT } from "../../src/cli/common/cli-exit-codes.ts";
import type { RecoveryReport } from "../../src/model/reports/recovery-report.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const REPORT: RecoveryReport = {
  survivors: ["node4", "node5"],
  stateOf: "node5",
  off: ["node1", "node2", "node3"],
  olderNodes: [],
  definition: { version: 7, author: "bob", at: NOW },
  overrides: ["stop:web"],
  records: ["db"],
  dryRun: false,
};

beforeEach(() => {
  daemon.answers["recover-cluster"] = { ok: true, result: REPORT };
});

test("without a confirmation, only a dry run reaches the daemon", async () => {
  expect((await run("cluster recover")).exit).toBe(EXIT.usage);
  expect((await run("cluster recover", { typed: ["n"] })).exit).toBe(EXIT.failed);
  expect((await run("cluster recover node1 --dry-run --yes")).exit).toBe(EXIT.ok);
  expect(daemon.changes).toMatchObject([[], [], ["node1"]].map((off) => ({ off, dryRun: true })));
});

test("the operator sees what may be missing, and confirms the nodes that were shown", async () => {
  const { exit, err, questions } = await run("cluster recover", { typed: ["y"] });
  expect(exit).toBe(EXIT.ok);
  expect(questions).toEqual([expect.stringContaining("node1, node2, node3")]);
  for (const text of ["definition: 7, by bob", "choose-data", "In isolation"])
    expect(err).toContain(text);
  expect(daemon.changes.at(-1)).toEqual({
    method: "recover-cluster",
    off: REPORT.off,
    author: expect.stringContaining("ann"),
  });
});

test("--json prints only the report", async () => {
  expect(JSON.parse((await run("cluster recover --yes --json")).out)).toEqual(REPORT);
});
