import { expect, test } from "vitest";
import { EXIT } from "../../src/cli/common/cli-exit-codes.ts";
import { notQuorate } from "../../src/controller/contracts/replies.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

test.each([
  "node online node2",
  "node ready node2",
  "resource clear vip",
  "resource start vip",
  "resource manage vip",
  "resource cleanup",
  "resource trace vip off",
  "server enable web1",
  "server drain web1 --dry-run",
])("`%s` fails without quorum, even if the local copy shows nothing to undo", async (line) => {
  daemon.answers["override-remove"] = notQuorate();
  daemon.answers.cleanup = { ok: true, result: { cleaned: [] } };
  expect(await run(line)).toMatchObject({ exit: EXIT.notQuorate, out: "" });
});

test("`node recover` needs a confirmation", async () => {
  daemon.answers.recover = { ok: true, result: { nodes: ["node1"] } };
  expect((await run("node recover")).exit).toBe(EXIT.usage);
  expect((await run("node recover", { typed: ["n"] })).exit).toBe(EXIT.failed);
  expect(daemon.changes).toEqual([]);
  expect((await run("node recover --yes")).exit).toBe(EXIT.ok);
  expect(daemon.changes).toMatchObject([{ method: "recover" }]);
});

test.each([
  ["node recover", "STATE_LOST", "will be lost"],
  ["node choose-state node1", "STATE_CONFLICT", "are lost"],
  ["node choose-state node1", "STATE_NOT_ACCEPTED", "are lost"],
  ["node acknowledge node1", "STATE_SET_ASIDE", "set aside"],
])("the dry run of `%s` shows its effect during %s", async (line, code, shown) => {
  daemon.status = report({
    warnings: [{ code, severity: "error", message: "", hint: null, node: "node1" }],
  });
  const { exit, out } = await run(`${line} --dry-run`);
  expect([exit, out, daemon.changes]).toEqual([EXIT.ok, expect.stringContaining(shown), []]);
});
