import { describe, expect, test } from "vitest";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW, node, report, resource } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const NODES = [node("node1", { isDc: true, features: ["what-if"] }), node("node2")];
const BUSY = { ...report().transition, state: "running" } as const;
const MOVED: SummaryRow = { action: "move", resource: "db", from: "node1", to: "node2" };

function planned(...changes: readonly SummaryRow[]): void {
  daemon.status = report({ nodes: NODES });
  daemon.answers["what-if"] = { ok: true, result: { changes } };
}

describe("paceline drill", () => {
  test("says what would move, and does nothing unless it is told to", async () => {
    planned(MOVED);
    const { exit, out, err, questions } = await run("drill db", { typed: ["n"] });
    expect({ exit, err }).toEqual({ exit: 1, err: "nothing was done\n" });
    expect(out).toMatch(/^the drill makes these moves.*\n {2}move {2}db {2}node1 → node2\n$/);
    expect(questions).toEqual(["db will be briefly unavailable twice. Continue? [y/N] "]);
    const alone = await run("drill db");
    expect(alone.exit).toBe(2);
    expect(alone.err).toContain("no terminal to ask on");
    const override = { kind: "ban", target: "db", node: "node1" };
    expect(daemon.changes).toMatchObject([
      { method: "what-if", override },
      { method: "what-if", override },
    ]);
  });

  test("a part stands for its group, and the promoted instance for its clone", async () => {
    planned(MOVED);
    for (const name of ["web-server", "cache", "node2"]) {
      await run(["drill", name], { typed: ["n"] });
    }
    expect(daemon.changes.map((each) => "override" in each && each.override)).toMatchObject([
      { id: "ban:web:node2", kind: "ban", target: "web", node: "node2" },
      { kind: "ban", target: "cache-set", node: "node1", role: "Promoted" },
      { id: "standby:node2", kind: "standby", target: "node2" },
    ]);
  });

  const stopped: SummaryRow = { action: "stop", resource: "db", from: "node1" };
  const demoted: SummaryRow = {
    ...{ action: "demote", resource: "cache:0", from: "node1" },
    ...{ fromRole: "Promoted", toRole: "Unpromoted" },
  };
  const promoted: SummaryRow = {
    ...{ action: "promote", resource: "cache:1", to: "node2" },
    ...{ fromRole: "Unpromoted", toRole: "Promoted" },
  };
  test.each([
    ["it would stop", [stopped], "no node can take over db"],
    ["its move would be blocked", [{ ...MOVED, blocked: true }], "no node can take over db"],
    ["nobody is promoted instead", [demoted], "no node can take over cache-set"],
    [
      "another one cannot be promoted",
      [demoted, { ...promoted, blocked: true }],
      "no node can take over cache-set",
    ],
    ["nothing would move", [], "db would stay on node1"],
  ])("is refused where %s", async (_, changes, message) => {
    planned(...changes);
    const { exit, err } = await run("drill db --yes");
    expect(exit).toBe(1);
    expect(err).toContain(message);
    expect(daemon.changes.map(({ method }) => method)).toEqual(["what-if"]);
  });

  test.each([
    ["pgsql", "drill cache-set"],
    ["pgsql", "drill node1"],
    ["pgsqlms", "drill node1 --hard"],
  ])("is refused if %s could not bring the primary back: %s", async (type, line) => {
    planned(demoted, promoted);
    const resources = report().resources.map((row) => ({ ...row, agent: `ocf:heartbeat:${type}` }));
    const dc = node("node1", { isDc: true, features: ["what-if", "drill"] });
    daemon.status = report({ nodes: [dc, node("node2")], resources });
    const { exit, err } = await run(`${line} --yes`);
    expect(exit).toBe(1);
    expect(err).toContain("to bring the primary of cache-set back as a replica");
    expect(daemon.changes.map(({ method }) => method)).toEqual(["what-if"]);
  });

  const several = ["node1", "node2"].map((name, i) =>
    resource(`c:${i}`, { clone: "cs", nodes: [name] }),
  );
  const failed = {
    ...{ resource: "db", node: "node1", operation: "monitor", intervalMs: 10_000, rc: 7 },
    ...{ result: "not running", exitReason: null, at: NOW, clearsAt: null },
  };
  test.each([
    ["a name is wrong", {}, "drill dbb", "there is no resource dbb"],
    ["it runs in several places", { resources: several }, "drill cs", "runs on several nodes"],
    [
      "nothing runs on a node",
      { nodes: [...NODES, node("node3")] },
      "drill node3",
      "no managed resource runs on node3",
    ],
    [
      "something is wrong already",
      {
        resources: [
          resource("db"),
          resource("x", {
            blocked: { code: "STOP_FAILED", reason: "its stop failed", command: null },
          }),
        ],
        failures: [failed],
      },
      "drill db",
      "cannot start a drill while the cluster has a problem",
    ],
  ])("nothing is asked of the cluster where %s", async (_, more, line, message) => {
    daemon.status = report({ nodes: NODES, ...more });
    const { exit, err } = await run(`${line} --yes`);
    expect(exit).toBe(1);
    expect(err).toContain(message);
    expect(daemon.changes).toEqual([]);
  });

  test.each(["10.0.0.1:80", "tcp:10.0.0.1", "tcp:h:0", "tcp:h:99999", "ftp://h/", "http://"])(
    "%s cannot be probed",
    async (probe) => {
      const { exit, err } = await run(["drill", "db", "--yes", "--probe", probe]);
      expect(exit).toBe(2);
      expect(err).toContain(`${probe} cannot be probed`);
      expect(daemon.requests).toEqual([]);
    },
  );

  test("what fails halfway is put back", async () => {
    planned(MOVED);
    daemon.answers.timeline = { ok: true, result: [] };
    // The fake cluster never moves anything.
    const { exit, err } = await run("drill db --yes");
    expect(exit).toBe(1);
    expect(err).toContain("the drill was ended, and everything is where it was\n");
    expect(err).toContain("db is still on node1");
    const changes = daemon.changes.filter(({ method }) => method !== "timeline");
    const result = { name: "db", outcome: "failed", resources: ["db"] };
    expect(changes).toMatchObject([
      { method: "what-if" },
      { method: "override-set", override: { id: "ban:db:node1", reason: "drill" } },
      { method: "override-remove", ids: ["ban:db:node1"] },
      { method: "drill", action: "record", result, detail: expect.stringContaining("db is still") },
    ]);
    expect(changes[1]).toHaveProperty("override.expires");
  });

  test("what does not begin is in the timeline only where it has a name there", async () => {
    planned(MOVED);
    daemon.status = report({ nodes: NODES, transition: BUSY });
    await run("drill db --yes");
    expect(daemon.changes).toEqual([]);
    await run("drill db --yes --as monthly");
    const result = { name: "monthly", outcome: "skipped", resources: [] };
    expect(daemon.changes).toMatchObject([{ method: "drill", result }]);
  });
});

describe("paceline drill --hard", () => {
  const ready = { features: ["what-if", "drill"] } as const;

  test("asks what the loss of the node would do, and says what is done and how long it takes", async () => {
    daemon.status = report({
      node: "node2",
      nodes: [node("node1", { isDc: true, ...ready }), node("node2", ready)],
    });
    const phases = [{ phase: "recovery", ms: 2_500 }];
    daemon.answers["what-if"] = { ok: true, result: { changes: [MOVED], phases } };
    daemon.answers.drill = { ok: true, result: {} };
    const { exit, out } = await run("drill db --hard", { typed: ["n"] });
    expect(exit).toBe(1);
    expect(out).toContain("node1 is cut off from the other nodes for 20 s");
    expect(daemon.changes).toMatchObject([
      { method: "what-if", lost: "node1" },
      { method: "drill", action: "cut-off", node: "node1", forMs: 20_000, dryRun: true },
    ]);
  });

  test("is refused on the node that would be cut off", async () => {
    daemon.status = report({ nodes: [node("node1", { isDc: true, ...ready })] });
    daemon.answers["what-if"] = { ok: true, result: { changes: [MOVED], phases: [] } };
    expect((await run("drill db --hard --yes")).err).toContain("cut off this command too");
    expect((await run("drill db --fence --yes")).exit).toBe(2);
  });
});
