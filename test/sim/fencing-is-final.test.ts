import { describe, expect, test } from "vitest";
import { isolate } from "./grace-cluster.ts";
import { gateOf } from "./power-plant.ts";
import { dcOf, statusOf } from "./small-cluster.ts";
import { WATCHDOG, type WatchedSetup, watchedCluster } from "./watched-cluster.ts";

const ALONE = { properties: WATCHDOG, fencing: "" };
const gates = ["node1", "node2", "node3"].map(
  (name) =>
    `    ${gateOf(name)}: { agent: exec, targets: [${name}], params: { off: x, on: x, status: x }, options: { provides: unfencing } }\n`,
);

type Means = "watchdog" | "device" | "operator";

/** Pauses node1 with its watchdog until it is recorded as off, and its resources run elsewhere. */
function pausedAndReplaced(by: Means, setup: WatchedSetup) {
  const watched = watchedCluster(setup);
  const { cluster, holder, acts, until, fence, setDevice } = watched;
  holder.watchdog.fault = "paused";
  holder.pause(600_000);
  setDevice(by === "device" ? "lies-off" : "fails");
  cluster.runFor(6_000);
  if (by === "operator") fence("confirm");
  until(/start r2/, 60_000);
  cluster.runFor(2_000);
  setDevice("works");
  acts.length = 0;
  const resume = (): void => {
    holder.watchdog.fault = undefined;
    holder.resume();
  };
  const restartDaemon = (): void => {
    holder.watchdog.fault = undefined;
    holder.crashDaemon();
    holder.startDaemon();
  };
  const hasJoined = (): boolean =>
    cluster.runUntil(() => statusOf(cluster)?.nodes[0]?.state === "online", 60_000, 500);
  return { ...watched, resume, restartDaemon, hasJoined };
}

describe.each<[string, Means, WatchedSetup]>([
  ["three nodes", "watchdog", ALONE],
  ["no grace period", "watchdog", { ...ALONE, properties: `${WATCHDOG}, grace-period: 0s` }],
  ["two nodes and a disk", "watchdog", { ...ALONE, nodes: 2, quorum: "disk: /dev/sdb" }],
  ["three nodes", "device", {}],
  ["two nodes", "device", { nodes: 2, quorum: "two-node: true" }],
  ["three nodes", "operator", {}],
  ["two nodes", "operator", { nodes: 2, quorum: "two-node: true" }],
  ["two nodes and an arbiter", "operator", { nodes: 2, quorum: "arbiter: 10.77.0.9" }],
])("%s: a node that the %s recorded as off", (_, by, setup) => {
  test.each(["resume", "restartDaemon"] as const)(
    "loses its power after %s, and nothing stops",
    (how) => {
      const paused = pausedAndReplaced(by, setup);
      const { cluster, acts, until, warning, hasJoined, ask } = paused;
      paused[how]();
      until(/off/, 5_000);
      expect(acts).toEqual(["off node1"]);
      expect(hasJoined()).toBe(true);
      cluster.runFor(5_000);
      expect(acts.filter((act) => act.startsWith("off"))).toEqual(["off node1"]);
      expect(warning("FENCING_OVERLAP")?.message).toContain(
        "node1 was recorded as off, but returned with r2, r1",
      );
      ask("node2", { method: "cleanup", node: "node1" });
      cluster.runFor(1_000);
      expect(warning("FENCING_OVERLAP")).toBeUndefined();
    },
  );
});

describe("a node that was recorded as off", () => {
  test("is fenced again by a DC that has never seen it", () => {
    const { cluster, acts, until, restartDaemon } = pausedAndReplaced("operator", {});
    for (const name of ["node2", "node3"]) {
      cluster.host(name).upgradeDaemon(100);
      cluster.runFor(4_000);
    }
    restartDaemon();
    until(/off/, 8_000);
    expect(acts).toEqual(["off node1"]);
  });

  test.each(["watchdog", "operator"] as const)(
    "by the %s is fenced again if it was the DC",
    (by) => {
      const { cluster, holder, acts, until, fence, setDevice } = watchedCluster(
        by === "watchdog" ? ALONE : {},
      );
      dcOf(cluster).upgradeDaemon(1_000);
      cluster.runFor(3_000);
      expect(dcOf(cluster).name).toBe("node1");
      holder.watchdog.fault = "paused";
      holder.pause(600_000);
      setDevice("fails");
      cluster.runFor(6_000);
      if (by === "operator") fence("confirm");
      until(/start r2/, 20_000);
      setDevice("works");
      holder.watchdog.fault = undefined;
      holder.resume();
      until(/off/, 5_000);
      expect(acts.slice(2)).toEqual(["off node1"]);
    },
  );

  test("is reset without a stop if it resumes while it is cut off", () => {
    const { cluster, acts, until, resume } = pausedAndReplaced("watchdog", ALONE);
    isolate(cluster, "node1");
    resume();
    until(/off/, 8_000);
    expect(acts).toEqual(["off node1"]);
  });

  test("stops nothing while its link comes up late, but stops in the end", () => {
    const { cluster, acts, until, resume, hasJoined, warning } = pausedAndReplaced("operator", {});
    isolate(cluster, "node1");
    resume();
    cluster.runFor(9_000);
    expect(acts).toEqual([]);
    until(/stop r1 node1/, 3_000);
    cluster.network.healAll();
    expect(hasJoined()).toBe(true);
    expect(warning("FENCING_OVERLAP")?.message).toContain("returned with r1, r2");
  });

  test("after it had stopped its resources caused no overlap", () => {
    const { cluster, until, warning } = watchedCluster(ALONE);
    isolate(cluster, "node1");
    until(/start r2/, 20_000);
    cluster.network.healAll();
    until(/start r2 node1/, 10_000);
    expect(warning("FENCING_OVERLAP")).toBeUndefined();
  });

  test.each(["crashes", "is stopped"])(
    "stops nothing if its daemon %s before the device acts",
    (how) => {
      const { cluster, holder, acts, until, resume } = pausedAndReplaced("operator", {});
      cluster.power.switchingMs = 10_000;
      resume();
      cluster.runFor(2_000);
      if (how === "crashes") holder.crashDaemon();
      else holder.deliver({ kind: "shutdown", mode: "leave" });
      until(/off/, 30_000);
      expect(acts).toEqual(["off node1"]);
    },
  );

  test("is fenced again although no resource is managed", () => {
    const { acts, until, resume, setMaintenance } = pausedAndReplaced("operator", {});
    setMaintenance(true);
    resume();
    until(/off/, 5_000);
    expect(acts).toEqual(["off node1"]);
  });

  test("stops nothing when it yields to a forced takeover", () => {
    const setup = { nodes: 2, quorum: "two-node: true" };
    const { cluster, acts, until, resume } = pausedAndReplaced("operator", setup);
    const successor = cluster.host("node2");
    successor.powerOff();
    resume();
    cluster.runFor(12_000);
    successor.powerOn(1_000);
    until(/off node1/, 10_000);
    expect(acts).toEqual(["off node2", "off node1"]);
  });

  test("can neither demote nor fence its successor", () => {
    const { cluster, ask, fence, resume, hasJoined } = pausedAndReplaced("operator", {});
    const score = { name: "master-r1", node: "node2", value: "-INFINITY" };
    const demote = () =>
      ask("node1", { method: "attribute", action: "set", scope: "transient", ...score });
    cluster.power.switchingMs = 3_000;
    resume();
    cluster.runFor(1_000);
    expect(demote()).toMatchObject({ code: "RECORDED_AS_OFF" });
    expect(fence("reboot", "node2", "node1")).toMatchObject({ code: "RECORDED_AS_OFF" });
    expect(hasJoined()).toBe(true);
    expect(demote()).toMatchObject(score);
  });

  test.each([2, 3])("cannot fence its successor while it is cut off, with %i nodes", (nodes) => {
    const { cluster, acts, fence, resume } = pausedAndReplaced("operator", { nodes });
    isolate(cluster, "node1");
    resume();
    expect(fence("reboot", "node2", "node1")).toMatchObject({ code: expect.any(String) });
    cluster.runFor(3_000);
    expect(fence("reboot", "node2", "node1")).toMatchObject({ code: "NOT_QUORATE" });
    expect(acts).not.toContain("off node2");
  });

  test("is fenced again even if that costs the quorum", () => {
    const { cluster, acts, until, resume, leave, hasJoined } = pausedAndReplaced("operator", {
      properties: "no-quorum-policy: freeze",
    });
    leave(cluster.host("node2").world.active().size > 0 ? "node3" : "node2");
    resume();
    until(/off|stop/, 10_000);
    expect(acts).toEqual(["off node1"]);
    cluster.runFor(60_000);
    expect(hasJoined()).toBe(true);
  });

  test("no longer counts as off if it disappears again", () => {
    const { cluster, holder, acts, resume, setDevice, fence, until } = pausedAndReplaced(
      "operator",
      {},
    );
    setDevice("ignores");
    resume();
    cluster.runFor(2_000);
    holder.pause(600_000);
    dcOf(cluster).upgradeDaemon(100);
    cluster.runFor(5_000);
    for (const host of cluster.hosts.slice(1)) host.world.clear();
    cluster.runFor(10_000);
    expect(statusOf(cluster).nodes[0]?.state).toBe("unclean");
    expect(acts.join()).not.toContain("start");
    holder.powerOff();
    fence("confirm");
    until(/start r2/, 5_000);
  });

  test("keeps its name and those of its stale copies until it is confirmed off", () => {
    const { cluster, holder, ask, resume, setDevice, fence } = pausedAndReplaced("operator", {});
    setDevice("ignores");
    resume();
    cluster.runFor(2_000);
    holder.pause(600_000);
    cluster.runFor(5_000);
    const apply = (from: string, to: string): unknown => {
      const text = cluster.host("node2").definitionText!.replaceAll(from, to);
      return ask("node2", { method: "config-apply", text, author: "alice", dryRun: true });
    };
    expect(apply("node1", "node4")).toMatchObject({ code: "NODE_PRESENT" });
    expect(apply("r2", "r3")).toMatchObject({ code: "STILL_ACTIVE" });
    expect(statusOf(cluster).nodes[0]?.mayStillRun).toEqual(["r1", "r2"]);
    holder.powerOff();
    fence("confirm");
    expect(apply("node1", "node4")).not.toHaveProperty("code");
    expect(apply("r2", "r3")).not.toHaveProperty("code");
  });

  test.each([
    { by: "operator", mood: "fails", setup: {} },
    { by: "operator", mood: "fails", setup: { nodes: 2, quorum: "two-node: true" } },
    { by: "device", mood: "lies-off", setup: {} },
    { by: "device", mood: "works", setup: { fencing: `  devices:\n${gates.join("")}` } },
  ] as const)(
    "stops its copy in order if nothing cuts its power ($by, $mood)",
    ({ by, mood, setup }) => {
      const { acts, resume, setDevice, until, hasJoined, warning } = pausedAndReplaced(by, setup);
      setDevice(mood);
      resume();
      until(/stop r1/, 20_000);
      expect(acts.slice(0, 2)).toEqual(["stop r2 node1", "stop r1 node1"]);
      expect(hasJoined()).toBe(true);
      expect(warning("FENCING_OVERLAP")).toBeDefined();
    },
  );

  test("stays out while that stop fails, even as the DC", () => {
    const { cluster, holder, acts, resume, setDevice, warning } = pausedAndReplaced("operator", {});
    setDevice("fails");
    holder.world.faults = (_host, _id, action) =>
      action === "stop" ? { kind: "fail", rc: 1 } : undefined;
    resume();
    cluster.runFor(10_000);
    expect(dcOf(cluster)).not.toBe(holder);
    dcOf(cluster).upgradeDaemon(2_000);
    cluster.runFor(10_000);
    expect(dcOf(cluster)).toBe(holder);
    expect([...new Set(acts)]).toEqual(["stop r2 node1"]);
    expect(warning("FENCING_OVERLAP")).toMatchObject({
      severity: "error",
      hint: expect.stringContaining("fence confirm node1"),
    });
  });

  test.each(["has nothing left running", "has booted, and runs a copy"])(
    "joins if it %s",
    (how) => {
      const { cluster, holder, acts, restartDaemon, hasJoined, warning } = pausedAndReplaced(
        "operator",
        {},
      );
      if (how.includes("booted")) holder.boots += 1;
      else holder.world.clear();
      restartDaemon();
      expect(hasJoined()).toBe(true);
      cluster.runFor(5_000);
      expect(acts).not.toContain("off node1");
      expect(warning("FENCING_OVERLAP")).toBeUndefined();
    },
  );
});
