import { describe, expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";
import { node, report, resource, STOPPED } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();
const NODES = [node("node1", { isDc: true, features: ["fail"] }), node("node2")];

describe("resource fail", () => {
  test("says what the cluster does, and how to forget it", async () => {
    daemon.status = report({ nodes: NODES });
    daemon.answers.fail = { ok: true, result: { resource: "db", node: "node1" } };
    const { exit, out } = await run(["resource", "fail", "db", "--reason", "a drill"]);
    expect(exit).toBe(0);
    const place = { resource: "db", node: "node1" };
    expect(daemon.changes).toEqual([
      { method: "fail", ...place, author: "ann", reason: "a drill" },
    ]);
    expect(out).toBe(
      "db counts as failed on node1: the cluster recovers it as after a failed monitor\n" +
        "→ to see the result: paceline history; to clear the failure: paceline resource cleanup db\n",
    );
  });

  const stopped = { ...STOPPED, stoppedReason: "it is stopped by hand" };
  const inGroup = { group: "web" };
  test.each([
    ["does not run", [resource("db", stopped)], "fail db", "db does not run, so it cannot fail"],
    [
      "runs elsewhere",
      [resource("db")],
      "fail db --node node2",
      "db does not run on node2 but on node1",
    ],
    [
      "is a group",
      [resource("ip", inGroup), resource("srv", inGroup)],
      "fail web",
      "web consists of ip, srv",
    ],
    [
      "runs on several nodes",
      [resource("c:0", { clone: "cs" }), resource("c:1", { clone: "cs", nodes: ["node2"] })],
      "fail cs",
      "cs runs on node1, node2",
    ],
    ["is unmanaged", [resource("db", { managed: false })], "fail db", "would not recover it"],
  ])("nothing is done where it %s", async (_, resources, line, message) => {
    daemon.status = report({ nodes: NODES, resources });
    const { exit, err } = await run(`resource ${line}`);
    expect(exit).toBe(1);
    expect(err).toContain(message);
    expect(daemon.changes).toEqual([]);
  });
});
