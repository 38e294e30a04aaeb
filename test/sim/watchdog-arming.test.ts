import { describe, expect, test } from "vitest";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { isolate } from "./grace-cluster.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { dcOf, statusOf } from "./small-cluster.ts";
import { WATCHDOG, watchedCluster } from "./watched-cluster.ts";

const ALONE = { properties: WATCHDOG, fencing: "" };
const PAIR = { ...ALONE, nodes: 2, quorum: "disk: /dev/sdb" };
const BOTH = { properties: WATCHDOG };

function recordOf(cluster: SimulatedCluster): string | undefined {
  return cluster
    .observe(dcOf(cluster))!
    .cib!.attributes?.find(({ node, name }) => node === "node1" && name === "#watchdog")?.value;
}

function setTimeoutTo({ ask, cluster }: ReturnType<typeof watchedCluster>, time: string): void {
  const text = cluster
    .host("node2")
    .definitionText!.replace(/(watchdog-timeout:) \w+/, `$1 ${time}`);
  expect(ask("node2", { method: "config-apply", text, author: "alice" })).not.toHaveProperty(
    "code",
  );
}

describe("the record of a watchdog", () => {
  test("a node that leaves resources running cannot be fenced by its watchdog", () => {
    const { cluster, acts, leave, fence, setMaintenance } = watchedCluster(ALONE);
    setMaintenance(true);
    leave("node1");
    expect(recordOf(cluster)).toBe("0");
    expect(fence("reboot").outcome).toBe("failed");
    setMaintenance(false);
    cluster.runFor(20_000);
    expect(acts).toEqual([]);
  });

  test("a node that cannot commit its disarming stops its resources before it leaves", () => {
    const { cluster, acts, leave, setMaintenance } = watchedCluster(ALONE);
    setMaintenance(true);
    isolate(cluster, "node1");
    cluster.runFor(2_000);
    leave("node1");
    cluster.runFor(20_000);
    expect(acts.toSorted()).toEqual(["stop r1 node1", "stop r2 node1"]);
  });

  test("a start waits until the arming is committed", () => {
    const { cluster, holder, until, setMaintenance } = watchedCluster(ALONE);
    setMaintenance(true);
    holder.watchdog.fault = "busy";
    holder.upgradeDaemon(100);
    cluster.runFor(3_000);
    setMaintenance(false);
    expect(recordOf(cluster)).toBe("0");
    holder.watchdog.fault = undefined;
    holder.upgradeDaemon(100);
    holder.world.clear();
    for (const { disk } of cluster.hosts) disk.latencyMin = 1_000;
    // The DC's status names the hold, although only the member applies it.
    const hold = { code: "WATCHDOG", nodes: ["node1"], resources: ["r1"] };
    const holds = () => statusOf(cluster)?.transition.holds ?? [];
    cluster.runUntil(() => holds().some(({ code }) => code === hold.code), 20_000, 50);
    expect(holds()).toContainEqual(hold);
    until(/start r1 node1/, 20_000);
    expect(recordOf(cluster)).toBe("5000");
    expect(cluster.runUntil(() => holds().length === 0, 500, 50)).toBe(true);
  });

  test("a new timeout is set only after the disarming is committed", () => {
    const watched = watchedCluster(ALONE);
    const { cluster, holder, ask, warning, acts } = watched;
    holder.watchdog.fault = "busy";
    for (const { disk } of cluster.hosts) disk.latencyMin = 100;
    setTimeoutTo(watched, "20s");
    const hasFailed = () => cluster.trace.lines().some((line) => line.includes("another program"));
    expect(cluster.runUntil(hasFailed, 5_000, 10)).toBe(true);
    expect(recordOf(cluster)).toBe("0");
    cluster.runFor(2_000);
    expect(warning("WATCHDOG_UNPROVEN")?.hint).toContain("on node1: set RuntimeWatchdogSec=0");
    const here = (on: string) =>
      (ask(on, { method: "status" }) as StatusReport).fencing.watchdog?.here;
    expect(here("node1")).toContain("another program holds /dev/watchdog");
    expect(here("node2")).toContain("resets this machine after 10 s");
    expect(acts).toEqual([]);
  });

  test("a watchdog that an edit disarmed does not count when the edit is undone", () => {
    const watched = watchedCluster({ properties: `${WATCHDOG}, no-quorum-policy: freeze` });
    const { cluster, acts, setDevice } = watched;
    setDevice("fails");
    setTimeoutTo(watched, "0s");
    cluster.runFor(1_000);
    isolate(cluster, "node1");
    cluster.runFor(2_000);
    setTimeoutTo(watched, "10s");
    cluster.runFor(40_000);
    expect(acts).toEqual([]);
  });

  test.each(["0s", "3s"])("an edit to %s does not shorten a wait", (time) => {
    const watched = watchedCluster({
      properties: "fencing-watchdog-timeout: 60s, no-quorum-policy: freeze",
    });
    const { cluster, acts, setDevice } = watched;
    setDevice("fails");
    isolate(cluster, "node1");
    cluster.runFor(20_000);
    setTimeoutTo(watched, time);
    cluster.runFor(8_000);
    expect(acts).toEqual([]);
  });
});

describe("no needless reset", () => {
  const orders = [
    ["node1", "node2", "node3"],
    ["node3", "node2", "node1"],
  ];
  describe.each([ALONE, PAIR])("with $quorum", (setup) => {
    test.each(orders.flatMap((order) => [true, false].map((isKept) => ({ order, isKept }))))(
      "clean stops in the order $order, maintenance: $isKept",
      ({ order, isKept }) => {
        const { cluster, acts, leave, setMaintenance } = watchedCluster(setup);
        setMaintenance(isKept);
        for (const name of order.filter((each) => setup === ALONE || each !== "node3")) {
          leave(name);
          cluster.runFor(7_000);
        }
        expect(acts.filter((act) => isKept || act.startsWith("off"))).toEqual([]);
      },
    );
  });

  test("all nodes stop at once in maintenance", () => {
    const { cluster, acts, leave, setMaintenance } = watchedCluster(ALONE);
    setMaintenance(true);
    leave("node1", "node2", "node3");
    cluster.runFor(10_000);
    expect(acts).toEqual([]);
  });

  test.each(["restart", "crash"])("a %s of an idle daemon without quorum", (kind) => {
    const { cluster, acts } = watchedCluster(ALONE);
    const idle = cluster.host("node3");
    isolate(cluster, "node3");
    cluster.runFor(6_000);
    if (kind === "restart") idle.upgradeDaemon(8_000);
    else {
      idle.crashDaemon();
      idle.startDaemon();
    }
    cluster.runFor(20_000);
    expect(acts).toEqual([]);
  });

  test("a new daemon does not feed the watchdog for resources that run without quorum", () => {
    const { cluster, holder, acts, until } = watchedCluster({
      ...ALONE,
      properties: `${WATCHDOG}, no-quorum-policy: freeze`,
    });
    isolate(cluster, "node1");
    cluster.runFor(5_000);
    holder.upgradeDaemon(100);
    until(/start r1/, 20_000);
    expect(acts[0]).toBe("off node1");
  });
});

describe("the wait", () => {
  test.each(["hangs", "fails", "ignores"] as const)("runs beside a device that %s", (mood) => {
    const { cluster, acts, until, setDevice } = watchedCluster(BOTH);
    setDevice(mood);
    isolate(cluster, "node1");
    cluster.runFor(14_000);
    expect(acts.join()).not.toContain("start");
    until(/start r1/, 1_500);
  });
});

describe("fence reboot with a watchdog alone", () => {
  test.each([
    { setup: ALONE, target: "node1", on: "node2" },
    { setup: ALONE, target: "node2", on: "node1" },
    { setup: PAIR, target: "node1", on: "node2" },
    { setup: PAIR, target: "node2", on: "node1" },
    // The node has booted before the wait is over.
    {
      setup: { ...PAIR, properties: "fencing-watchdog-timeout: 30s" },
      target: "node1",
      on: "node2",
    },
    {
      setup: { ...ALONE, properties: "fencing-watchdog-timeout: 60s" },
      target: "node1",
      on: "node2",
    },
  ])("resets $target ($setup.properties, $setup.quorum)", ({ setup, target, on }) => {
    const { acts, fence } = watchedCluster(setup);
    expect(fence("reboot", target, on)).toMatchObject({ outcome: "succeeded", device: "watchdog" });
    expect(acts[0]).toBe(`off ${target}`);
  });

  test("exposes a watchdog that does not reset, which then no longer counts", () => {
    const { cluster, holder, acts, fence, warning } = watchedCluster(ALONE);
    holder.watchdog.fault = "broken";
    expect(fence("reboot").outcome).toBe("failed");
    cluster.runFor(2_000);
    expect(warning("WATCHDOG_UNPROVEN")?.message).toContain("node1 cannot be fenced");
    expect(acts).toEqual([]);
  });

  test("does not take a restarted daemon for a reset", () => {
    const { cluster, holder, fence } = watchedCluster(ALONE);
    cluster.queue.after(1_000, () => holder.upgradeDaemon(100));
    expect(fence("reboot")).toMatchObject({
      outcome: "failed",
      detail: expect.stringContaining("its daemon restarted"),
    });
  });

  test("fails for a node that has left, and `off` is refused", () => {
    const { leave, fence } = watchedCluster(ALONE);
    expect(fence("off")).toMatchObject({ code: "NO_FENCING" });
    leave("node1");
    expect(fence("reboot").detail).toContain("node1 disarmed its watchdog");
  });
});

test.each([0, 400, 800])("a restart has the time that status names, %i ms later too", (ms) => {
  const { cluster, holder, acts, ask } = watchedCluster(ALONE);
  const { fencing } = ask("node1", { method: "status" }) as StatusReport;
  cluster.runFor(ms);
  holder.upgradeDaemon(4_400);
  cluster.runFor(12_000);
  expect(acts).toEqual([]);
  expect(fencing.watchdog?.restartMs).toBe(5_000);
});
