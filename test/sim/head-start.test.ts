import { describe, expect, onTestFinished, test, vi } from "vitest";
import { FencingOrder } from "../../src/controller/fencing/fencing-order.ts";
import type { NodeMachine } from "../../src/controller/node.ts";
import { OrderExecutor } from "../../src/controller/state/order-executor.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { problemText } from "../operator/status-advice.ts";
import type { NodeLayer } from "./composed-daemon.ts";
import { withPeersAt } from "./earlier-peers.ts";
import { cutsOf, redefine, typeFence, withOptions } from "./fence-commands.ts";
import { type GraceSetup, graceCluster, holderOf, isolate } from "./grace-cluster.ts";
import { outletsOf } from "./power-plant.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { dcOf } from "./small-cluster.ts";

function pair(switchingMs: number, more: Partial<GraceSetup> = {}) {
  const built = graceCluster({ nodes: 2, fencing: "devices", ...more });
  built.cluster.power.switchingMs = switchingMs;
  return built;
}

function serveOn(cluster: SimulatedCluster, holder: string | undefined): void {
  const wish = holder
    ? `prefer: [${holder}], meta: { resource-stickiness: 0 }`
    : "meta: { target-role: Stopped }";
  redefine(cluster, (text) => text.replace("prefer: [node1]", wish));
  expect(holderOf(cluster)?.name).toBe(holder);
}

/** Separates the nodes, and returns who has cut whose power once the first cut is long past. */
function split(cluster: SimulatedCluster): string[] {
  cluster.power.cuts.length = 0;
  isolate(cluster, "node1");
  cluster.runUntil(() => cluster.power.cuts.length > 0, 120_000);
  cluster.runFor(12_000);
  return cutsOf(cluster);
}

function rebootNode2(cluster: SimulatedCluster): void {
  expect(typeFence(cluster, "node1", "reboot", "node2")().outcome).toBe("succeeded");
  cluster.runFor(20_000);
}

describe("two nodes that fence each other", () => {
  test.each([
    ["node1", "", "node1>node2"],
    ["node2", "", "node2>node1"],
    [undefined, "", "node1>node2"],
    [undefined, "priority-fencing-delay: 3s", "node1>node2"],
  ])(
    "only one is powered off by a device that takes 10 s: holder %s {%s}",
    (holder, properties, cut) => {
      const { cluster } = pair(10_000, { properties });
      serveOn(cluster, holder);
      expect(split(cluster)).toEqual([cut]);
    },
  );

  test("both are off if the first one loses power after its order, and it can then be booted", () => {
    const { cluster } = pair(6_000);
    const [node1, node2] = [cluster.host("node1"), cluster.host("node2")];
    isolate(cluster, "node1");
    expect(cluster.runUntil(() => !cluster.power.isQuiet, 30_000)).toBe(true);
    cluster.runFor(3_000);
    node1.powerOff();
    expect(cluster.runUntil(() => !node2.isOn, 30_000)).toBe(true);
    // node2 has ordered `off` for node1, which was off already.
    expect(cluster.power.isQuiet).toBe(false);
    cluster.power.pressButton("node1");
    cluster.runFor(30_000);
    expect(cutsOf(cluster)).toEqual(["node1>node2"]);
    const problems: string[] = [];
    node1.request({ method: "status" }, (reply) => {
      if (reply.ok) problems.push(problemText(reply.result as StatusReport));
    });
    cluster.runFor(100);
    expect(problems).toEqual([expect.stringContaining("paceline fence on node2")]);
  });

  test("only one goes first if both believe that they serve", () => {
    const { cluster } = pair(6_000);
    const active = ["ip", "r1"].map((resource) => ({ resource, role: "Started" }) as const);
    const planted = vi.spyOn(OrderExecutor.prototype, "leftActive").mockReturnValue(active);
    onTestFinished(() => planted.mockRestore());
    expect(split(cluster)).toEqual(["node1>node2"]);
  });

  test.each([
    ["node1", "node2"],
    ["node2", "node1"],
  ])("without a committed order, %s does not go first beside %s of release 0.4", (self, peer) => {
    const uncommitted = vi.spyOn(FencingOrder.prototype, "reconcile").mockReturnValue(undefined);
    onTestFinished(() => uncommitted.mockRestore());
    // The peer does not know the rule, as in release 0.4.
    const wrap = (node: NodeLayer): NodeLayer =>
      (node as NodeMachine).messagingConfig().self === self ? withPeersAt(4)(node) : node;
    const { cluster } = pair(6_000, { wrap });
    // The releases read priorities differently, so each may find that it serves more.
    const active = ["ip", "r1"].map((resource) => ({ resource, role: "Started" }) as const);
    const planted = vi.spyOn(OrderExecutor.prototype, "leftActive").mockReturnValue(active);
    onTestFinished(() => planted.mockRestore());
    expect(split(cluster)).toEqual([`${peer}>${self}`]);
  });

  test.each([1, 2, 3])(
    "only one goes first if the peer misses commit %i of a new order",
    (commits) => {
      const { cluster } = pair(6_000);
      const dc = dcOf(cluster);
      const orderOn = (name: string) =>
        cluster
          .observe(cluster.host(name))
          ?.cib?.attributes?.find((each) => each.name === "#fencing-order")?.value;
      const override = {
        id: "standby:node1",
        kind: "standby",
        target: "node1",
        author: "jo",
      } as const;
      dc.request({ method: "override-set", override }, () => undefined);
      const seen = new Set([orderOn(dc.name)]);
      // The peer still acknowledges the entry that it is writing, but never hears of its commit.
      const peer = cluster.hosts.find((host) => host !== dc)!;
      peer.disk.latencyMin = 40;
      cluster.runUntil(() => seen.add(orderOn(dc.name)).size === commits, 5_000, 1);
      if (commits === 1)
        cluster.runUntil(() => cluster.observe(dc)!.cib!.overrides.length > 0, 5_000, 1);
      cluster.runFor(30);
      cluster.network.cutBetween([dc.name], [peer.name], cluster.links);
      cluster.runFor(1_000);
      expect(orderOn("node1")).not.toBe(orderOn("node2"));
      expect(split(cluster)).toHaveLength(1);
    },
  );

  test.each([7, 20, 36])(
    "retries do not coincide if the devices refuse both for %i s",
    (seconds) => {
      const { cluster } = pair(10_000);
      cluster.power.refusedCallers = ["node1", "node2"];
      isolate(cluster, "node1");
      cluster.runFor(seconds * 1_000);
      cluster.power.refusedCallers = [];
      expect(split(cluster)).toHaveLength(1);
    },
  );

  test.each([false, true])(
    "a second level waits for its turn; the peer is refused: %s",
    (isRefused) => {
      const { cluster } = pair(6_000);
      const outlets = outletsOf("node2");
      const devices = outlets.map(
        (name) => `    ${name}: { agent: exec, targets: [node2], params: { command: x } }\n`,
      );
      const topology = `  topology: { node2: [[bmc-node2], [${outlets}]] }\n  devices:\n${devices.join("")}`;
      redefine(cluster, (text) =>
        withOptions("node2", "timeout: 15s")(text).replace("  devices:\n", topology),
      );
      cluster.power.cutOff("node1", "bmc-node2");
      cluster.power.refusedCallers = isRefused ? ["node2"] : [];
      expect([...new Set(split(cluster))]).toEqual([isRefused ? "node1>node2" : "node2>node1"]);
    },
  );

  test.each([
    ["delay-base: 15s", "node2>node1"],
    ["delay-max: 20s", "node1>node2"],
  ])("%s on the idle node's device does not cancel the head start", (options, cut) => {
    const { cluster } = pair(10_000);
    redefine(cluster, withOptions("node2", options));
    expect(split(cluster)).toEqual([cut]);
  });

  test("a measured time overrides a priority-fencing-delay that is too short", () => {
    const { cluster } = pair(6_000, { properties: "priority-fencing-delay: 2s" });
    rebootNode2(cluster);
    expect(split(cluster)).toEqual(["node1>node2"]);
  });
});

describe("the wait of the idle node", () => {
  /** The seconds that node2 waits after the grace period if the holder freezes. */
  function waited({ cluster, acts, timeUntil }: ReturnType<typeof pair>): number {
    expect(holderOf(cluster)?.name).toBe("node1");
    acts.length = 0;
    cluster.host("node1").pause(100_000);
    return Math.floor(timeUntil(/fence node1/) / 1_000) - 4;
  }

  test("is generous at first, unless the definition sets it", () => {
    expect(waited(pair(0))).toBe(15);
    expect(waited(pair(0, { properties: "priority-fencing-delay: 3s" }))).toBe(3);
    expect(waited(pair(0, { properties: "priority-fencing-delay: 0s" }))).toBe(0);
  });

  test.each([
    [0, 2],
    [3_000, 8],
    [16_000, 23],
  ])("follows a device that took %i ms", (ms, seconds) => {
    const built = pair(ms);
    rebootNode2(built.cluster);
    expect(waited(built) - seconds).toBeOneOf([0, 1, 2]);
  });

  test("is generous again after the device has changed", () => {
    const built = pair(0);
    rebootNode2(built.cluster);
    redefine(built.cluster, (text) => text.replaceAll("off: x", "off: y"));
    expect(waited(built)).toBe(15);
  });

  test("is not shortened by the fencing of a machine that was already off", () => {
    const built = pair(0);
    built.cluster.host("node2").powerOff();
    built.cluster.runFor(30_000);
    expect(built.acts).toContain("fence node2");
    expect(waited(built)).toBe(15);
  });

  test.each([
    [0, ""],
    [7_000, ""],
    [2_000, "grace-period: 0"],
  ])("ends with proof of off after %i ms {%s}", (ms, properties) => {
    const { cluster, timeUntil } = pair(0, { properties });
    cluster.host("node1").pause(100_000);
    cluster.runFor(ms);
    cluster.host("node1").powerOff();
    expect(timeUntil(/fence node1/)).toBeLessThan(2_000);
  });
});

describe.each(["arbiter: 10.9.9.9", "disk: /dev/shared"])("with %s", (quorum) => {
  test.each([2, 4])("the serving half of %i nodes wins against an idle DC", (nodes) => {
    const { cluster, acts } = pair(3_000, { quorum, nodes });
    const dc = dcOf(cluster).name;
    const names = [dc, ...cluster.hosts.map(({ name }) => name).filter((name) => name !== dc)];
    serveOn(cluster, names.at(-1));
    expect(dcOf(cluster).name).toBe(dc);
    acts.length = 0;
    cluster.network.partition([names.slice(0, nodes / 2), names.slice(nodes / 2)], cluster.links);
    cluster.runFor(15_000);
    expect(acts).toContain(`${dc} is off`);
    expect(acts.filter((act) => /^st/.test(act))).toEqual([]);
  });

  test("the idle node does not wait for the devices' time", () => {
    const { cluster, timeUntil } = pair(10_000, { quorum });
    cluster.host("node1").powerOff();
    expect(timeUntil(/fence node1/)).toBeLessThan(2_500);
  });
});
