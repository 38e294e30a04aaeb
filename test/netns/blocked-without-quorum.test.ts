import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: blocked
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  base: { agent: dummy, meta: { harmless-twice: false } }
  job: { agent: dummy, operations: { monitor: { interval: 1s, on-fail: block } } }
  stack: { group: [base, job] }
`;

const stateFile = (node: LabNode, id: string): string =>
  join(node.agentRunDir, `paceline-dummy-${id}.state`);
const runsBase = (node: LabNode): boolean => existsSync(stateFile(node, "base"));

test.skipIf(lacks(NAMESPACES))(
  "without fencing, a node that loses quorum stops what a blocked resource depends on",
  { timeout: 120_000 },
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    onTestFinished(() => lab.close());
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    const holder = await until("the group runs", async () =>
      lab.nodes.find((node) => existsSync(stateFile(node, "job"))),
    );
    rmSync(stateFile(holder, "job"));
    await until("the job is blocked", async () =>
      (await holder.report())?.resources.some(({ id, blocked }) => id === "job" && blocked),
    );
    expect(runsBase(holder)).toBe(true);

    lab.setCable(holder, false);
    const others = lab.nodes.filter((node) => node !== holder);
    await until("another node takes over", async () => others.some(runsBase), 60_000);
    expect(runsBase(holder)).toBe(false);
  },
);
