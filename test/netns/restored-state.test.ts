import { cpSync, rmSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const NODES = ["node1", "node2", "node3"];
const DEFINITION = `cluster: vault
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }
constraints: { location: [{ resource: vip, node: node1, score: 100 }] }
`;

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES))(
  "a node whose state directory comes from a backup catches up, and counts for the quorum again",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({ nodes: NODES, definition: DEFINITION });
    const [node1, node2, node3] = lab.nodes;
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    await node3!.kill();
    const backup = `${node3!.directory}/backup`;
    cpSync(node3!.stateDir, backup, { recursive: true });
    node3!.start();
    await formed(lab.nodes);
    for (const verb of ["ban", "clear", "ban", "clear"]) {
      const where = verb === "ban" ? ["node3"] : [];
      expect(await node1!.paceline("resource", verb, "vip", ...where)).toMatchObject({ code: 0 });
    }
    await node3!.kill();
    rmSync(node3!.stateDir, { recursive: true });
    cpSync(backup, node3!.stateDir, { recursive: true });
    node3!.start();
    await formed(lab.nodes);
    const change = await node1!.paceline("resource", "ban", "vip", "node2", "--wait");
    expect(change).toMatchObject({ code: 0 });
    await node2!.kill();
    await formed([node1!, node3!]);
    // Only with the word of node3.
    expect(await node1!.paceline("resource", "clear", "vip")).toMatchObject({ code: 0 });
    expect((await node1!.report())?.quorum.quorate).toBe(true);
    expect(await node1!.hasAddress("10.77.0.100")).toBe(true);
  },
);
