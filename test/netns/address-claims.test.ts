import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { ip, run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const ADDRESSES = ["10.77.0.100", "fd77::100"];
const BOTH = "ip: [10.77.0.100/24, 'fd77::100/64']";
const NODES = ["node1", "node2", "node3"];

let lab: Lab;
afterEach(() => lab?.close());

/** Starts a cluster of the first `count` of three hosts. */
function start(count: number, rest: string): [LabNode, LabNode, LabNode] {
  const nodes = NODES.slice(0, count).map((name, index) => `${name}: 10.77.0.${index + 1}`);
  const definition = `cluster: edge
nodes: { ${nodes.join(", ")} }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
${rest}\n`;
  lab = new Lab({ nodes: NODES, definition });
  for (const node of lab.nodes.slice(0, count)) node.start();
  return [...lab.nodes] as [LabNode, LabNode, LabNode];
}

const heldBy = (node: LabNode) =>
  Promise.all(
    ADDRESSES.map(
      async (address) => (await node.exec("ip", "-o", "addr", "show", "to", address)).stdout !== "",
    ),
  );
const holds = async (node: LabNode) => !(await heldBy(node)).includes(false);
const macOf = async (node: LabNode) =>
  /link\/ether (\S+)/.exec((await node.exec("ip", "link", "show", "eth0")).stdout)![1]!;

/** Gives the client wrong neighbour entries, and waits until announcements have corrected them. */
async function clientLearns(
  holder: LabNode,
  trigger?: () => void,
  addresses = ADDRESSES,
): Promise<void> {
  const mac = await macOf(holder);
  const neigh = ["-n", lab.clientNamespace, "neigh"];
  for (const address of addresses)
    ip(...neigh, "replace", address, "lladdr", "02:00:00:00:00:99", "dev", "eth0", "nud", "stale");
  trigger?.();
  for (const address of addresses) {
    await until(
      `the client has learned ${address}`,
      async () => (await run("ip", [...neigh, "show", address])).stdout.includes(mac),
      60_000,
    );
  }
}

describe.skipIf(lacks(NAMESPACES))("addresses on real daemons", { timeout: 180_000 }, () => {
  test("a second holder fails status --check until it leaves, and clients are won back", async () => {
    const params = "nic: eth0, announce_interval: 1s, announce_count: 1";
    const [holder, , stranger] = start(
      1,
      `resources:
  four: { agent: vip, params: { ip: 10.77.0.100/24, ${params} } }
  six: { agent: vip, params: { ip: 'fd77::100/64', ${params}, duplicate_check: before } }`,
    );
    const troubles = async () =>
      (await holder.report())?.resources.map(({ trouble }) => trouble) ?? [];
    await until("the addresses are up", () => holds(holder), 60_000);
    await clientLearns(holder);
    await stranger.exec("ip", "addr", "add", "10.77.0.100/24", "dev", "eth0");
    await stranger.exec("ip", "addr", "add", "fd77::100/64", "dev", "eth0", "nodad");
    const mac = await macOf(stranger);
    await until(
      "status --check names both conflicts",
      async () => {
        const { code, stdout } = await holder.paceline("status", "--check");
        const named = (await troubles()).filter(
          (each) => each?.code === "ADDRESS_CONFLICT" && each.mac === mac,
        );
        return (
          code === 1 && stdout.includes(`another host (${mac}) answers for`) && named.length === 2
        );
      },
      60_000,
    );
    await clientLearns(holder);
    await stranger.exec("ip", "addr", "flush", "dev", "eth0");
    await until(
      "all is well",
      async () => (await holder.paceline("status", "--check")).code === 0,
      60_000,
    );
  });

  test.skipIf(lacks("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"))(
    "a second holder of an address of IPaddr2 is reported, and clients are won back",
    async () => {
      const address = "10.77.0.100";
      const [holder, , stranger] = start(
        1,
        `resources:
  ip: { agent: ocf:heartbeat:IPaddr2, params: { ip: ${address}, cidr_netmask: 24, arp_count: 1, arp_bg: false } }`,
      );
      await stranger.exec("ip", "addr", "add", `${address}/24`, "dev", "eth0");
      await until(
        "the conflict is reported",
        async () => (await holder.report())?.resources[0]?.trouble?.code === "ADDRESS_CONFLICT",
        60_000,
      );
      await clientLearns(holder, undefined, [address]);
    },
  );

  test("a cut-off primary releases its addresses while its demote hangs", async () => {
    const nodes = start(
      3,
      `properties: { fencing-enabled: false }
resources:
  db: { agent: stateful, params: { hang: demote }, operations: { demote: { timeout: 10min } } }
  set: { clone: db, meta: { promotable: true, notify: true } }
  vip: { agent: vip, params: { ${BOTH}, nic: eth0, announce_interval: 0, announce_count: 1 } }
constraints:
  colocation: [ { resource: vip, with: "set:Promoted" } ]
  order:
    - { first: "set:promote", then: "vip:start", symmetrical: false }
    - { first: "set:demote", then: "vip:stop", symmetrical: false }`,
    );
    const holderAmong = (some: readonly LabNode[]) =>
      until(
        "a node has the addresses",
        async () => some[(await Promise.all(some.map(holds))).indexOf(true)],
        60_000,
      );
    await formed(nodes);
    const former = await holderAmong(nodes);
    await until(
      "all is well",
      async () => (await former.paceline("status", "--check")).code === 0,
      60_000,
    );
    lab.setCable(former, false);
    const holder = await holderAmong(nodes.filter((node) => node !== former));
    await until("the addresses are released", async () => !(await heldBy(former)).includes(true));
    await clientLearns(holder, () => lab.setCable(former, true));
    expect([await heldBy(former), await holds(holder)]).toEqual([[false, false], true]);
  });

  test.skipIf(lacks("/usr/lib/ocf/resource.d/heartbeat/iface-macvlan"))(
    "a group that creates its interface migrates with its source route",
    async () => {
      const [first, second] = start(
        2,
        `properties: { fencing-enabled: false, no-quorum-policy: ignore }
resources:
  mac: { agent: ocf:heartbeat:iface-macvlan, params: { device: eth0, name: vr1, mac: "00:00:5e:00:01:33" } }
  vip: { agent: vip, params: { ip: [10.77.0.100, 'fd77::100/64'], nic: vr1, routes: 'fd77::/64 dev vr1 src fd77::100' } }
  g: { group: [mac, vip], prefer: [node1, node2] }`,
      );
      await until(
        "all is well on node1",
        async () => (await holds(first)) && (await first.paceline("status", "--check")).code === 0,
        60_000,
      );
      expect(await first.paceline("resource", "migrate", "g", "node2", "--wait")).toMatchObject({
        code: 0,
      });
      expect([await heldBy(first), await holds(second)]).toEqual([[false, false], true]);
      expect((await second.exec("ip", "-6", "route")).stdout).toContain("src fd77::100");
    },
  );
});
