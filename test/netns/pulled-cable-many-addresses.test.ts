import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const COUNT = 1000;
const PATIENCE_MS = 120_000;

const resources = Array.from({ length: COUNT }, (_, i) => {
  const ip = `10.77.${1 + Math.floor(i / 250)}.${(i % 250) + 1}/32`;
  return `  r${i}: { agent: vip, params: { ip: ${ip}, nic: eth0 } }\n`;
});

const definition = `cluster: many
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { advert-interval: 500ms, key-file: KEYFILE }
properties: { fencing-enabled: false }
defaults: { resource: { resource-stickiness: 100 } }
resources:
${resources.join("")}`;

async function addressesOn(node: LabNode): Promise<string[]> {
  const { stdout } = await node.exec("ip", "-brief", "-4", "address", "show", "dev", "eth0");
  return stdout.match(/[\d.]+\/32/g) ?? [];
}

async function haveEachOnce(nodes: readonly LabNode[]): Promise<boolean> {
  const all = (await Promise.all(nodes.map(addressesOn))).flat();
  return all.length === COUNT && new Set(all).size === COUNT;
}

test.skipIf(lacks(NAMESPACES))(
  "a cable is pulled under 1000 addresses: they move, and the log names each once",
  { timeout: 3 * PATIENCE_MS },
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
    onTestFinished(() => lab.close());
    for (const node of lab.nodes) node.start();
    await until("each address is up once", () => haveEachOnce(lab.nodes), PATIENCE_MS);
    const held = await Promise.all(lab.nodes.map(addressesOn));
    const cutOff = lab.nodes[held.findIndex((addresses) => addresses.length >= COUNT / 3)]!;
    const others = lab.nodes.filter((node) => node !== cutOff);

    lab.setCable(cutOff, false);
    const haveMoved = async () =>
      (await addressesOn(cutOff)).length === 0 && (await haveEachOnce(others));
    await until("only the other nodes have them", haveMoved, PATIENCE_MS);

    const faults = () => cutOff.logEntries().filter(({ event }) => event === "interface-fault");
    const named = () => new Set(faults().map((line) => line["resource"])).size;
    await until("the log names each resource", async () => named() === COUNT);
    expect(faults()).toHaveLength(COUNT);
  },
);
