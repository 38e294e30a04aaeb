import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_4 } from "../support/released-build.ts";

const NAMES = Array.from({ length: 12 }, (_, index) => `node${index + 1}`);
const DEFINITION = `cluster: twelve
nodes: { ${NAMES.map((name, index) => `${name}: 10.77.0.${index + 1}`).join(", ")} }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  app: { agent: dummy, prefer: [node1, node2, node3] }
`;

async function agree(nodes: readonly LabNode[], holder: string): Promise<void> {
  const sees = async (node: LabNode) => {
    const report = await node.report();
    const online = report?.nodes.filter(({ state }) => state === "online");
    return online?.length === nodes.length && report?.resources[0]?.nodes.join() === holder;
  };
  const all = async () => (await Promise.all(nodes.map(sees))).every(Boolean);
  await until(`${nodes.length} nodes see app on ${holder}`, all, 90_000);
}

test.skipIf(lacks(NAMESPACES, GIT_HISTORY))(
  "twelve nodes of 0.4 and this release fail over both ways, and keep their grace period",
  async () => {
    const lab = new Lab({ nodes: NAMES, definition: DEFINITION });
    onTestFinished(() => lab.close());
    const earlier = lab.nodes.filter(({ index }) => index % 2 === 0);
    for (const node of lab.nodes)
      node.start(earlier.includes(node) ? RELEASE_0_4.daemon : undefined);
    await agree(lab.nodes, "node1");
    await lab.node("node1").crash();
    await agree(lab.nodes.slice(1), "node2");
    await lab.node("node2").crash();
    await agree(lab.nodes.slice(2), "node3");

    lab.node("node1").start();
    lab.node("node2").start(RELEASE_0_4.daemon);
    for (const node of earlier.slice(1)) {
      await agree(lab.nodes, "node1");
      await node.restart();
    }
    await agree(lab.nodes, "node1");
    const status = async () => JSON.stringify(await lab.node("node1").report());
    await expect.poll(status).not.toContain("GRACE_NOT_IN_FORCE");
    await lab.node("node2").restart();
    await agree(lab.nodes, "node1");
    await expect.poll(status).not.toContain("GRACE_NOT_IN_FORCE");
  },
  240_000,
);
