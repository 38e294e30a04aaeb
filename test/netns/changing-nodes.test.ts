import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

let lab: Lab | undefined;
afterEach(() => lab?.close());

/** The definition of nodes 1 to `count`. */
function definitionOf(transport: string, count: number): string {
  const names = Array.from({ length: count }, (_, i) => `node${i + 1}: 10.77.0.${i + 1}`);
  return `cluster: changing
nodes: { ${names.join(", ")} }
messaging: { transport: ${transport}, key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources:
  work: { agent: dummy }
`;
}

async function apply(node: LabNode, text: string): Promise<{ code: number; stderr: string }> {
  const file = join(node.directory, "next.yaml");
  const key = /key-file: ([^\s,}]+)/.exec(readFileSync(node.configFile, "utf8"))?.[1] ?? "";
  writeFileSync(file, text.replace("KEYFILE", key));
  return await node.paceline("config", "apply", file, "--yes");
}

test.skipIf(lacks(NAMESPACES)).each(["multicast", "unicast"])(
  "a node is taken out, started by mistake, put back, and missed that another was added: %s",
  async (transport) => {
    const definition = (count: number) => definitionOf(transport, count);
    lab = new Lab({ nodes: ["node1", "node2", "node3", "node4"], definition: definition(3) });
    const [node1, node2, node3, node4] = lab.nodes as [LabNode, LabNode, LabNode, LabNode];
    for (const node of [node1, node2, node3]) node.start();
    await formed([node1, node2, node3]);

    const early = await apply(node1, definition(2));
    expect(early).toMatchObject({ code: 1 });
    expect(early.stderr).toContain("the definition leaves out node3, which may still run");
    expect(early.stderr).toContain("stop paceline there first");
    await node3.stop();
    await formed([node1, node2]);
    expect(await apply(node1, definition(2))).toMatchObject({ code: 0 });
    await formed([node1, node2]);

    // Started by mistake, with the file and the state that it has.
    node3.start();
    await until("node3 is alone, and says why", async () => {
      const report = await node3.report();
      if (report === undefined || report.quorum.quorate || report.dc !== null) return false;
      return report.warnings.some(({ code }) => code === "OUTDATED");
    });
    expect((await node1.report())?.nodes.map(({ name }) => name)).toEqual(["node1", "node2"]);
    expect((await node3.report())?.resources.flatMap(({ nodes }) => nodes)).toEqual([]);

    // Put back while a fourth one comes, of which it has never heard.
    expect(await apply(node1, definition(4))).toMatchObject({ code: 0 });
    // A follower updates its file after the commit.
    await expect.poll(() => readFileSync(node1.configFile, "utf8")).toContain("node4");
    writeFileSync(node4.configFile, readFileSync(node1.configFile, "utf8"));
    node4.start();
    await formed(lab.nodes);
    const texts = () => lab!.nodes.map((node) => readFileSync(node.configFile, "utf8"));
    await expect.poll(() => new Set(texts()).size).toBe(1);
  },
  240_000,
);
