import { expect, test } from "vitest";
import { EXIT } from "../../src/cli/common/cli-exit-codes.ts";
import { notQuorate } from "../../src/controller/contracts/replies.ts";
import { fakeDaemon } from "./fake-daemon.ts";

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
