import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const COUNT = 500;

const addresses = Array.from({ length: COUNT }, (_, i) => `10.77.${1 + (i >> 8)}.${i & 255}/32`);

const definition = `cluster: many
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { advert-interval: 300ms, key-file: KEYFILE }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: [${addresses.join(", ")}], nic: eth0 } }
`;

async function countOn(...nodes: readonly LabNode[]): Promise<number> {
  const lists = await Promise.all(nodes.map((node) => node.exec("ip", "-brief", "-4", "address")));
  return lists.flatMap(({ stdout }) => stdout.match(/\/32/g) ?? []).length;
}

test.skipIf(lacks(NAMESPACES))(
  "a daemon with 500 addresses is killed: they are down there before another node takes them",
  { timeout: 120_000 },
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
    onTestFinished(() => lab.close());
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    const holder = await until(
      "the addresses are up",
      async () => (await lab.node("node1").report())?.resources[0]?.nodes[0],
    );
    const crashed = lab.node(holder);
    const others = lab.nodes.filter((node) => node !== crashed);
    expect(await countOn(crashed)).toBe(COUNT);

    crashed.signal("SIGKILL");
    await until("another node has the first", async () => (await countOn(...others)) > 0);
    expect(await countOn(crashed)).toBe(0);
    await until("it has them all", async () => (await countOn(...others)) === COUNT);
  },
);
