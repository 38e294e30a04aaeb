import { expect, test } from "vitest";
import { parsePlugs } from "../../src/fencing/plug-list.ts";
import type { ControlReply } from "../../src/model/reports/control.ts";
import { bmcOf } from "./power-plant.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { dcOf, profileOf, smallCluster, smallDefinition, statusOf } from "./small-cluster.ts";

/** One fence agent serves three nodes, and prints `list` as its plugs. */
function clusterWith(device: string, list = ""): SimulatedCluster {
  const { cluster } = smallCluster(1, { ...profileOf("fencing", 3), intervalMs: 2_000 }, (names) =>
    smallDefinition(names, {
      properties: "fencing-timeout: 20min",
      fencing: `  devices:\n    cloud: { agent: fence_cloud, ${device} }\n`,
    }).replace("200ms", "2s"),
  );
  const call = cluster.power.call.bind(cluster.power);
  cluster.power.call = (by, command, done) => {
    if (command.action !== "list")
      return call(by, { ...command, device: bmcOf(command.target) }, done);
    cluster.queue.after(5, () => done({ ok: true, detail: "", plugs: parsePlugs(list) }));
    return () => {};
  };
  cluster.startAll();
  cluster.runFor(30_000);
  return cluster;
}

test("the transition and a forwarded command wait for an agent that needs 11 minutes", () => {
  const cluster = clusterWith("targets: [node1, node2, node3]");
  const [lost, other] = cluster.hosts.filter((host) => host !== dcOf(cluster));
  cluster.power.switchingMs = 660_000;
  lost!.powerOff();
  cluster.runFor(30_000);
  const replies: ControlReply[] = [];
  other!.request({ method: "fence", action: "off", target: lost!.name, author: "jo" }, (reply) =>
    replies.push(reply),
  );
  cluster.runFor(10_000);
  const { transition, fencing } = statusOf(cluster);
  expect(fencing.limitMs).toBeGreaterThan(1_200_000);
  cluster.runFor(600_000);
  expect(statusOf(cluster).transition?.id).toBe(transition!.id);
  cluster.runFor(60_000);
  expect(replies).toMatchObject([{ ok: true, result: { outcome: "succeeded" } }]);
});

test("status reports an ambiguous alias, although the device works for other nodes", () => {
  const cluster = clusterWith("params: {}", "1,node1\n2,node2\n3,node3\n4,node2\n");
  expect(statusOf(cluster).fencing.devices[0]?.lastCheck).toMatchObject({
    ok: false,
    detail: expect.stringContaining("node2 is ambiguous"),
  });
});

test("status reports a shared plug that only the metadata reveals, even without checks", () => {
  const cluster = clusterWith("params: { vm: a }, options: { check-interval: 0s }");
  const declared = { synonyms: [["vm", "port"]], hasOtherPort: false };
  const facts = new Map([["fence_cloud", { unfences: false, onTarget: false, declared }]]);
  for (const host of cluster.hosts) host.deliver({ kind: "fence-agents", facts });
  cluster.runFor(1_000);
  expect(statusOf(cluster).warnings).toContainEqual(
    expect.objectContaining({
      code: "FENCE_DEVICE_UNSAFE",
      message: expect.stringContaining('vm "a"'),
    }),
  );
});
