import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { ip, run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const MAC = "00:00:5e:00:01:33";
const ADDRESSES = ["10.77.0.100", "fd77::100"];
const DEFINITION = `cluster: edge
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: ignore }
resources:
  vip:
    agent: vip
    params: { ip: [10.77.0.100/24, "fd77::100/64"], nic: eth0, virtual_mac: "${MAC}" }
    operations: { monitor: { interval: 1h } }
    prefer: [node1, node2]
`;

let lab: Lab;
afterEach(() => lab?.close());

async function macvlanOf(node: LabNode): Promise<string | undefined> {
  return /vmac\w+/.exec((await node.exec("ip", "link")).stdout)?.[0];
}

async function servedBy(holder: LabNode, other: LabNode): Promise<void> {
  await until(
    `only ${holder.name} has the interface`,
    async () => (await holder.hasAddress("fd77::100")) && (await macvlanOf(other)) === undefined,
    60_000,
  );
  for (const address of ADDRESSES) {
    const ping = ["ping", "-c", "1", "-i", "0.1", "-w", "30", address];
    expect((await run("ip", ["netns", "exec", lab.clientNamespace, ...ping])).code).toBe(0);
  }
}

test.skipIf(lacks(NAMESPACES, "ping"))(
  "a client with permanent neighbour entries follows a virtual MAC address",
  { timeout: 180_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const [first, second] = [lab.node("node1"), lab.node("node2")];
    const client = ["-n", lab.clientNamespace];
    ip(...client, "addr", "add", "fd77::250/64", "dev", "eth0", "nodad");
    for (const address of ADDRESSES)
      ip(...client, "neigh", "add", address, "lladdr", MAC, "dev", "eth0", "nud", "permanent");
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    await servedBy(first, second);

    expect((await first.paceline("resource", "migrate", "vip", "node2", "--wait")).code).toBe(0);
    await servedBy(second, first);

    ip("-n", second.namespace, "link", "del", (await macvlanOf(second))!);
    await servedBy(second, first);

    await second.kill();
    await servedBy(first, second);
  },
);
