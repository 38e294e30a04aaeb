import { describe, expect, test } from "vitest";
import { cutsOf, typeFence } from "./fence-commands.ts";
import { graceCluster, isolate } from "./grace-cluster.ts";
import { bmcOf } from "./power-plant.ts";
import { dcOf } from "./small-cluster.ts";

/** `names` begins with the DC. */
function fenced(nodes: number, quorum = "") {
  const built = graceCluster({ nodes, fencing: "devices", quorum });
  const dc = dcOf(built.cluster).name;
  const others = built.cluster.hosts.map(({ name }) => name).filter((name) => name !== dc);
  return { ...built, names: [dc, ...others] as [string, string, string] };
}

describe.each(["", "arbiter: 10.9.9.9"])("on two nodes {%s}", (quorum) => {
  test.each([
    ["reboot", 0],
    ["reboot", 1],
    ["off", 0],
  ] as const)("%s of the peer succeeds on node %i, although quorum goes first", (action, at) => {
    const { cluster, names, acts } = fenced(2, quorum);
    const peer = names[1 - at]!;
    cluster.power.setMood(bmcOf(peer), "lies-on");
    expect(typeFence(cluster, names[at], action, peer)().outcome).toBe("succeeded");
    expect(cluster.observe(dcOf(cluster))?.cib?.fencing).toMatchObject([{ outcome: "succeeded" }]);
    cluster.runFor(15_000);
    expect(acts.filter((act) => act.startsWith("fence"))).toEqual([`fence ${peer}`]);
    expect(cluster.host(peer).isOn).toBe(action === "reboot");
  });

  test.each([
    [0, "works", "succeeded"],
    [1, "works", "succeeded"],
    [1, "fails", "failed"],
  ] as const)(
    "typed on node %i as the peer freezes, with a device that %s",
    (at, mood, outcome) => {
      const { cluster, names } = fenced(2, quorum);
      const peer = names[1 - at]!;
      cluster.power.setMood(bmcOf(peer), mood);
      cluster.host(peer).pause(100_000);
      expect(typeFence(cluster, names[at], "reboot", peer)().outcome).toBe(outcome);
    },
  );
});

test.each(["reboot", "off", "on", "test"] as const)("%s survives the loss of the DC", (action) => {
  const {
    cluster,
    names: [dc, here, target],
  } = fenced(5);
  const result = typeFence(cluster, here, action, target);
  cluster.runFor(20);
  cluster.host(dc).powerOff();
  expect(result().outcome).toBe("succeeded");
});

test("a reboot whose answer was lost with the DC is not repeated", () => {
  const {
    cluster,
    acts,
    names: [dc, here, target],
  } = fenced(5);
  const result = typeFence(cluster, here, "reboot", target);
  cluster.runUntil(() => !cluster.host(target).isOn, 10_000, 1);
  cluster.network.cutBetween([dc], [here], cluster.links);
  cluster.runUntil(
    () => cluster.observe(cluster.host(dc))?.cib?.fencing[0]?.outcome === "succeeded",
    10_000,
    1,
  );
  cluster.host(dc).powerOff();
  expect(result().outcome).toBe("succeeded");
  expect(acts.filter((act) => act === `fence ${target}`)).toHaveLength(1);
});

test("a node that is cut off does not repeat the command, and claims no result", () => {
  const {
    cluster,
    names: [dc, here, target],
  } = fenced(3);
  cluster.power.refusedCallers = [dc, target];
  isolate(cluster, here);
  expect(typeFence(cluster, here, "reboot", target)().outcome).toBe("NO_DC");
  expect(cutsOf(cluster)).toEqual([]);
});

test("a DC that is cut off gives no further order", () => {
  const {
    cluster,
    acts,
    timeUntil,
    names: [dc, other, target],
  } = fenced(3);
  cluster.power.refusedCallers = [other, target];
  cluster.power.setMood(bmcOf(target), "ignores");
  const result = typeFence(cluster, dc, "reboot", target);
  timeUntil(/fence/);
  isolate(cluster, dc);
  expect(result().outcome).toBe("failed");
  expect(acts.filter((act) => act === `fence ${target}`)).toHaveLength(1);
});

test("a DC that was in a minority leaves its reboot to its successor", () => {
  const { cluster, timeUntil, names } = fenced(5);
  const [dc, acting, ...majority] = names;
  const target = majority.at(-1)!;
  cluster.power.setMood(bmcOf(target), "ignores");
  const result = typeFence(cluster, dc, "reboot", target);
  timeUntil(/fence/);
  cluster.network.partition([[dc, acting], majority], cluster.links);
  cluster.runFor(1_500);
  cluster.network.healAll();
  cluster.power.setMood(bmcOf(target), "works");
  expect(result().outcome).toBe("succeeded");
  cluster.runFor(25_000);
  expect(cutsOf(cluster)).toHaveLength(1);
});

test("a fencing that costs the quorum succeeds, and says that it is not recorded", () => {
  const {
    cluster,
    names: [dc, second, third],
  } = fenced(3);
  expect(typeFence(cluster, dc, "off", second)().outcome).toBe("succeeded");
  cluster.power.setMood(bmcOf(third), "lies-on");
  expect(typeFence(cluster, dc, "off", third)()).toMatchObject({
    outcome: "succeeded",
    detail: expect.stringContaining("not recorded"),
  });
});
