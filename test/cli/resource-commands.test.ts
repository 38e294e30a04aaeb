import { describe, expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW, node, report, resource, STOPPED } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

/** Makes the fake DC predict that these instances move. */
function planMoves(from: string, to: string, ...ids: string[]): void {
  daemon.plan = ids.map((resource) => ({ action: "move", resource, from, to }));
}

describe("resource", () => {
  test("migrate to a node", async () => {
    planMoves("node1", "node2", "db");
    daemon.statusLater = report({ resources: [resource("db", { nodes: ["node2"] })] });
    const { exit, out } = await run("resource migrate db node2 --wait");
    expect(exit).toBe(0);
    expect(daemon.changes).toMatchObject([
      { override: { id: "migrate:db", kind: "migrate", target: "db", node: "node2" } },
    ]);
    expect(out).toContain("db is asked to run on node2");
    expect(out).toContain("settled after 0 ms: db is on node2");
  });

  test("migrate that settled elsewhere is a failure that points to explain", async () => {
    planMoves("node1", "node2", "db");
    const { exit, err } = await run("resource migrate db node2 --wait");
    expect(exit).toBe(1);
    expect(err).toContain("db is on node1, not on node2");
    expect(err).toContain("paceline explain db node2");
  });

  test("migrate without a node bans it from where it is, as Pacemaker's move does", async () => {
    planMoves("node2", "node1", "web-ip", "web-server");
    const { out } = await run("resource migrate web");
    expect(daemon.changes).toMatchObject([
      { override: { id: "ban:web:node2", kind: "ban", node: "node2" } },
    ]);
    expect(out).toContain("web is banned from node2");
  });

  test("migrate of a promoted instance", async () => {
    daemon.plan = [
      { action: "demote", resource: "cache:0", from: "node1", toRole: "Unpromoted" },
      { action: "promote", resource: "cache:1", from: "node2", toRole: "Promoted" },
    ];
    await run("resource migrate cache-set node2 --role promoted");
    expect(daemon.changes).toMatchObject([
      { override: { id: "migrate:cache-set", role: "Promoted", node: "node2" } },
    ]);
  });

  test("migrate away of something that runs on several nodes needs a word more", async () => {
    const { exit, err } = await run("resource ban cache-set");
    expect(exit).toBe(1);
    expect(err).toContain("cache-set runs on node1, node2");
    expect(daemon.changes).toEqual([]);
  });

  test("a new wish replaces the one that contradicts it", async () => {
    planMoves("node1", "node2", "db");
    const ban = {
      id: "ban:db:node2",
      kind: "ban",
      target: "db",
      node: "node2",
      author: "x",
      at: 1,
    };
    daemon.status = report({ overrides: [ban as never] });
    await run("resource migrate db node2");
    expect(daemon.changes).toMatchObject([
      { method: "override-remove", ids: ["ban:db:node2"] },
      { method: "override-set" },
    ]);
  });

  test("clear takes all moves and bans of a resource back", async () => {
    const make = (kind: string, more: object) => ({
      kind,
      target: "db",
      author: "x",
      at: 1,
      ...more,
    });
    daemon.status = report({
      overrides: [
        make("ban", { id: "ban:db:node2", node: "node2" }),
        make("migrate", { id: "migrate:db", node: "node1" }),
        make("stop", { id: "stop:db" }),
      ] as never,
    });
    await run("resource clear db");
    expect(daemon.changes).toEqual([
      { method: "override-remove", ids: ["ban:db:node2", "migrate:db"] },
    ]);
    expect((await run("resource clear db --node node2")).exit).toBe(0);
    expect(daemon.changes.at(-1)).toEqual({ method: "override-remove", ids: ["ban:db:node2"] });
    expect((await run("resource clear web")).out).toContain("nothing to clear");
  });

  describe("start", () => {
    const stop = { id: "stop:web", kind: "stop", target: "web", author: "x", at: 1 } as const;

    test("takes a stop back", async () => {
      daemon.status = report({ overrides: [stop] });
      expect((await run("resource start web")).exit).toBe(0);
      expect(daemon.changes).toEqual([{ method: "override-remove", ids: ["stop:web"] }]);
    });

    test("of a member of a stopped group names the group", async () => {
      daemon.status = report({ overrides: [stop] });
      const { exit, err } = await run("resource start web-ip");
      expect(exit).toBe(1);
      expect(err).toContain("paceline resource start web");
    });

    test("beats a definition that keeps it stopped", async () => {
      daemon.status = report({
        resources: [resource("db", { ...STOPPED, targetRole: "Stopped" })],
      });
      await run("resource start db");
      expect(daemon.changes).toMatchObject([{ override: { id: "start:db" } }]);
    });

    test("of what runs is no error, of what cannot run is one", async () => {
      expect((await run("resource start db")).out).toBe("db is not stopped: db runs on node1\n");
      daemon.status = report({
        resources: [resource("db", { ...STOPPED, stoppedReason: "no node" })],
      });
      const { exit, err } = await run("resource start db");
      expect(exit).toBe(1);
      expect(err).toContain("does not run: db (no node)");
    });
  });

  test("restart stops with an expiry, so that a killed command leaves nothing stopped", async () => {
    daemon.status = report({ resources: [resource("db", STOPPED)] });
    const { exit } = await run("resource restart db --wait 30s");
    const [stop] = daemon.changes;
    expect(stop).toMatchObject({ override: { id: "stop:db", expires: NOW + 60_000 } });
    expect(exit).toBe(1);
  });

  test("restart of what does not stop takes its stop back at once", async () => {
    const { exit, err } = await run("resource restart db --wait 30s");
    expect(exit).toBe(1);
    expect(err).toContain("db still runs on node1");
    expect(daemon.changes.slice(1)).toEqual([{ method: "override-remove", ids: ["stop:db"] }]);
  });

  test("restart that can neither stop nor take its stop back says how to", async () => {
    // The DC is lost after the stop has been set.
    Object.defineProperty(daemon.answers, "override-remove", {
      get: () =>
        daemon.changes.length > 0 ? { ok: false, code: "NO_DC", message: "no DC" } : undefined,
    });
    const { exit, err } = await run("resource restart db --wait 30s");
    expect(exit).toBe(1);
    expect(err).toContain("db still runs on node1");
    expect(err).toContain(
      "db may stay stopped (the stop expires in 60 s): paceline resource start db\n",
    );
  });

  test("restart of what is unmanaged changes nothing, and says why", async () => {
    daemon.status = report({ resources: [resource("db", { managed: false })] });
    const { exit, err } = await run("resource restart db");
    expect(exit).toBe(1);
    expect(err).toContain("db is unmanaged: it would not be stopped");
    expect(daemon.changes).toEqual([]);
  });

  test("stop of what is unmanaged says that nothing comes of it", async () => {
    daemon.status = report({ resources: [resource("db", { managed: false })] });
    const { exit, out } = await run("resource stop db");
    expect(exit).toBe(0);
    expect(out).toContain(
      "nothing changes now: db still runs on node1 (db is unmanaged) (paceline explain db)",
    );
  });

  test("migrate of what would stay where it is is refused", async () => {
    const { exit, err } = await run("resource migrate db node2");
    expect([exit, daemon.changes]).toEqual([1, []]);
    expect(err).toContain("db cannot move to node2");
    expect(err).toContain("paceline explain db node2");
  });

  test("migrate does not promote a replica that is still copying", async () => {
    const replication = { state: "copying", canTakeOver: false } as const;
    const resources = report().resources.map((row) =>
      row.id === "cache:1" ? { ...row, replication } : row,
    );
    daemon.status = report({ resources });
    daemon.plan = [
      { action: "demote", resource: "cache:0", from: "node1", toRole: "Unpromoted" },
      { action: "promote", resource: "cache:1", from: "node2", toRole: "Promoted" },
    ];
    const { exit, err } = await run("resource migrate cache-set node2 --role promoted");
    expect([exit, daemon.changes]).toEqual([1, []]);
    expect(err).toMatch(/node2: its instance cannot be promoted \(.*cop/);
  });

  test("stop --wait does not report a resource as stopped that an absent node may still run", async () => {
    const nodes = [node("node1"), node("node2", { state: "offline", mayStillRun: ["db"] })];
    daemon.statusLater = report({ nodes, resources: [resource("db", STOPPED)] });
    const { exit, err } = await run("resource stop db --wait");
    expect([exit, err]).toEqual([1, expect.stringContaining("db may still run on node2")]);
  });

  test("start --wait waits for a resource that is already starting", async () => {
    daemon.status = report({ resources: [resource("db", STOPPED)] });
    daemon.statusLater = report({ resources: [resource("db")] });
    expect(await run("resource start db --wait")).toMatchObject({
      exit: 0,
      out: "db is not stopped: db runs on node1\n",
    });
  });

  test("cleanup says what was forgotten", async () => {
    daemon.answers.cleanup = { ok: true, result: { cleaned: [{ resource: "db", node: "node1" }] } };
    const { exit, out } = await run("resource cleanup db --node node1");
    expect(exit).toBe(0);
    expect(daemon.changes).toEqual([{ method: "cleanup", resource: "db", node: "node1" }]);
    expect(out).toBe("db is probed again on node1, and its failures are forgotten\n");
  });

  test("a wrong name is answered with the right one", async () => {
    const { exit, err } = await run("resource stop cache-sett");
    expect(exit).toBe(1);
    expect(err).toContain("did you mean cache-set?");
  });

  test("names in the wrong order are told apart", async () => {
    const { err } = await run("resource migrate node2 db");
    expect(err).toContain("there is no resource node2");
    expect(err).toContain("node2 is a node; write the resource first");
    expect((await run("node standby db")).err).toContain("db is a resource");
  });
});
