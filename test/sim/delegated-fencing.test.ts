import { describe, expect, test } from "vitest";
import type { DeviceCommand, DeviceOutcome } from "../../src/fencing/fence-types.ts";
import { cutsOf, redefine, typeFence, withOptions } from "./fence-commands.ts";
import { graceCluster, isolate } from "./grace-cluster.ts";
import { dcOf, statusOf } from "./small-cluster.ts";

const BMC = "bmc-node1";
const EXIT_2 = { ok: true, power: "off", isAmbiguous: true, detail: "power is off" } as const;

/** node1 holds the resource. `calls` lists the calls of its device, which must never overlap. */
function fenced(nodes = 3) {
  const built = graceCluster({ nodes, fencing: "devices" });
  const { power, hosts, queue } = built.cluster;
  const dc = dcOf(built.cluster).name;
  const peers = hosts.map(({ name }) => name).filter((name) => name !== dc && name !== "node1");
  const device = {
    calls: [] as string[],
    running: new Set<DeviceCommand>(),
    answer: (_by: string, _command: DeviceCommand): DeviceOutcome | undefined => undefined,
  };
  const call = power.call.bind(power);
  power.call = (by, command, done) => {
    if (command.device !== BMC) return call(by, command, done);
    expect([...device.running]).toEqual([]);
    device.calls.push(`${by} ${command.action}`);
    device.running.add(command);
    const end = (outcome: DeviceOutcome) => void (device.running.delete(command) && done(outcome));
    const planted = device.answer(by, command);
    const kill = planted ? void queue.after(20, () => end(planted)) : call(by, command, end);
    return () => void (device.running.delete(command) && kill?.());
  };
  return { ...built, dc, peers, peer: peers[0]!, device };
}

describe("a device that the DC cannot use", () => {
  test.each(["refuses", "hangs", "refuses orders", "is not installed"])(
    "is called by a peer if it %s",
    (fault) => {
      const { cluster, dc, peer, device, timeUntil } = fenced();
      redefine(cluster, withOptions("node1", "retries: 0"));
      if (fault === "hangs") cluster.power.cutOff(dc, BMC);
      else
        device.answer = (by, { action }) => {
          if (by !== dc || (fault === "refuses orders" && action === "status")) return undefined;
          return { ok: false, detail: fault, permanent: fault === "is not installed" };
        };
      isolate(cluster, "node1");
      expect(timeUntil(/start r1/)).toBeLessThan(7_000);
      cluster.runFor(2_000);
      expect(device.calls.join()).toContain(
        ["off", "status", "on", "status"].map((action) => `${peer} ${action}`).join(),
      );
    },
  );

  test("proves through the last of five nodes that the holder is off", () => {
    const { cluster, dc, peers, timeUntil } = fenced(5);
    cluster.power.refusedCallers = [dc, ...peers.slice(0, -1)];
    cluster.host("node1").powerOff();
    expect(timeUntil(/start r1/)).toBeLessThan(3_500);
  });

  test.each(["retries: 2", "retries: 0", "timeout: 10s"])(
    "does not fail an operator's fencing by hanging, with %s",
    (options) => {
      const { cluster, dc, peer } = fenced();
      redefine(cluster, withOptions("node1", options));
      cluster.power.cutOff(dc, BMC);
      expect(typeFence(cluster, peer, "off", "node1")().outcome).toBe("succeeded");
      expect(cutsOf(cluster)).toEqual([`${peer}>node1`]);
    },
  );

  test("is reported with the node that fails, until it is repaired", () => {
    const { cluster, dc, peer } = fenced();
    cluster.power.refusedCallers = [dc];
    const detail = expect.stringContaining(`${dc} cannot reach it: access denied`);
    expect(typeFence(cluster, peer, "test", "node1")()).toMatchObject({
      outcome: "succeeded",
      detail,
    });
    const { fencing, warnings } = statusOf(cluster);
    expect(fencing.devices[0]?.lastCheck).toMatchObject({ ok: true, detail, failsFrom: [dc] });
    expect(warnings.map(({ code }) => code)).toContain("FENCE_DEVICE_UNREACHED");
    cluster.power.refusedCallers = [];
    cluster.runFor(10_000);
    expect(statusOf(cluster).fencing.devices[0]?.lastCheck?.failsFrom).toBeUndefined();
  });

  test("gives proof of off although a check is hanging", () => {
    const { cluster, dc, device, timeUntil } = fenced();
    cluster.power.cutOff(dc, BMC);
    expect(typeFence(cluster, dc, "test", "node1")().outcome).toBe("succeeded");
    expect(cluster.runUntil(() => device.running.size > 0, 10_000)).toBe(true);
    cluster.host("node1").powerOff();
    expect(timeUntil(/fence node1/)).toBeLessThan(2_000);
  });

  test("fails its check once the only node that reaches it is gone", () => {
    const { cluster, dc, peer, device } = fenced();
    device.answer = (by) => (by === dc ? { ok: false, detail: "denied" } : undefined);
    typeFence(cluster, dc, "test", "node1")();
    typeFence(cluster, dc, "off", peer)();
    cluster.runFor(6_000);
    expect(statusOf(cluster).fencing.devices[0]?.lastCheck?.ok).toBe(false);
  });
});

test("the DC's own device is checked from its peer, which would have to use it", () => {
  const { cluster, dc } = fenced(2);
  cluster.power.refusedCallers = [dc];
  expect(typeFence(cluster, dc, "test", dc)().outcome).toBe("succeeded");
  cluster.power.refusedCallers = [dc === "node1" ? "node2" : "node1"];
  expect(typeFence(cluster, dc, "test", dc)().outcome).toBe("failed");
});

test.each([
  [EXIT_2, "succeeded"],
  [{ ok: true, power: "off", detail: "off" } as const, "failed"],
])("one peer's answer %j for a running node: the test has %s", (answer, outcome) => {
  const { cluster, dc, peer, device } = fenced();
  device.answer = (by) => (by === peer ? answer : undefined);
  expect(typeFence(cluster, dc, "test", "node1")().outcome).toBe(outcome);
});

describe("a delegated call", () => {
  test("is not verified by exit code 2 on another node", () => {
    const { cluster, dc, device, timeUntil } = fenced();
    device.answer = (by, { action }) => {
      if (by === dc && action === "status") return EXIT_2;
      return { ok: by !== dc && action === "off", detail: "planted" };
    };
    isolate(cluster, "node1");
    expect(timeUntil(/start r1/)).toBe(Number.POSITIVE_INFINITY);
  });

  test("passes to the next node, without overlap, if its caller is cut off", () => {
    const { cluster, dc, peers, peer, device } = fenced(5);
    cluster.power.refusedCallers = [dc];
    cluster.power.cutOff(peer, BMC);
    const result = typeFence(cluster, dc, "off", "node1");
    expect(cluster.runUntil(() => device.calls.includes(`${peer} off`), 5_000)).toBe(true);
    isolate(cluster, peer);
    expect(result().outcome).toBe("succeeded");
    expect(cutsOf(cluster)).toContain(`${peers[1]}>node1`);
  });

  test("has ended before a fencing takes its device", () => {
    const { cluster, dc, peer, device } = fenced();
    cluster.power.cutOff(peer, BMC);
    redefine(cluster, withOptions("node1", "retries: 1"));
    expect(device.running.size).toBe(1);
    expect(typeFence(cluster, dc, "off", "node1")().outcome).toBe("succeeded");
  });

  test("does not begin on a node that was paused meanwhile", () => {
    const { cluster, dc, peer, device } = fenced(5);
    device.answer = (by, { action }) => {
      if (by === dc && action === "off") cluster.host(peer).pause(3_000);
      return by === dc ? { ok: false, detail: "denied" } : undefined;
    };
    expect(typeFence(cluster, dc, "reboot", "node1")().outcome).toBe("succeeded");
    cluster.runFor(10_000);
    expect(device.calls).not.toContain(`${peer} off`);
  });
});
