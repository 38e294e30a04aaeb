import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";

function definition(first: number, vip: string): string {
  return `cluster: shop
nodes: { node1: 10.77.0.${first}, node2: 10.77.0.${first + 1} }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: ignore }
resources:
  vip: { agent: vip, params: { ip: ${vip}/24 } }
`;
}

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES))(
  "staging made from production starts on the same network: each keeps its nodes and its address",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({
      nodes: ["node1", "node2", "copy1", "copy2"],
      definition: definition(1, VIP),
    });
    const { nodes, directory } = lab;
    const [node1, node2, copy1, copy2] = nodes;
    const [cluster, copy] = [
      [node1!, node2!],
      [copy1!, copy2!],
    ];
    const holds = (some: typeof nodes, address: string) => async () => {
      const having = await Promise.all(some.map((node) => node.hasAddress(address)));
      return having.filter(Boolean).length === 1;
    };
    for (const node of cluster) node.start();
    await until("the cluster has its address", holds(cluster, VIP));
    const text = definition(3, "10.77.0.200").replace("KEYFILE", join(directory, "key"));
    for (const [index, node] of copy.entries()) {
      writeFileSync(node.configFile, text);
      node.startAs(`node${index + 1}`);
    }
    await until("the copy has its address", holds(copy, "10.77.0.200"));
    for (const node of nodes) {
      const codes = await until(`${node.name} tells of the others`, async () => {
        const found = (await node.report())?.warnings.map(({ code }) => code) ?? [];
        return found.includes("HEARD_ELSEWHERE") && found;
      });
      expect(codes).not.toContain("NAME_CONFLICT");
      await until(`${node.name} has its own peer`, async () => {
        return (await node.report())?.nodes.every(({ state }) => state === "online");
      });
    }
    expect(nodes.every((node) => node.isRunning)).toBe(true);
    expect(await holds(cluster, VIP)()).toBe(true);
  },
);

test.skipIf(lacks(NAMESPACES))(
  "cloned hosts whose file still has the addresses of the originals: they start nothing, and say what to do",
  { timeout: 120_000 },
  async () => {
    const plain = definition(1, VIP).replace(/properties: .*\n/, "");
    lab = new Lab({ nodes: ["node1", "node2", "copy1", "copy2"], definition: plain });
    const [node1, node2, ...copies] = lab.nodes;
    node1!.start();
    node2!.start();
    await until("the address is up", async () => {
      return (await node1!.hasAddress(VIP)) || (await node2!.hasAddress(VIP));
    });
    for (const [index, copy] of copies.entries()) copy.startAs(`node${index + 1}`);
    for (const copy of copies) {
      await until(`${copy.name} has decided what to do alone`, async () => {
        const report = await copy.report();
        return report?.resources.some(({ whyStopped }) => whyStopped?.code === "NO_QUORUM");
      });
      expect(await copy.hasAddress(VIP)).toBe(false);
      const { stdout } = await copy.paceline("status");
      expect(stdout).toContain("write its new address under `nodes` in cluster.yaml");
    }
  },
);
