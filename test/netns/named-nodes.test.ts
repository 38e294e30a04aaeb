import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: edge
nodes: { node1: node1, node2: node2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
`;

let lab: Lab;
afterEach(() => lab?.close());

/** Applies the node's file with the /etc/hosts of its daemon. */
function apply({ pid, runDir, configFile }: LabNode) {
  const cli = [process.execPath, join(ROOT, "dist/cli/main.js"), "--run-dir", runDir];
  return run("nsenter", [
    `--target=${pid}`,
    "--mount",
    "--net",
    ...cli,
    "config",
    "apply",
    configFile,
  ]);
}

function stored(text: string): Promise<unknown> {
  const has = ({ stateDir }: LabNode) =>
    readdirSync(stateDir).includes("cluster.yaml") &&
    readFileSync(join(stateDir, "cluster.yaml"), "utf8").includes(text);
  return until(`all nodes have stored ${text}`, async () => lab.nodes.every(has));
}

test.skipIf(lacks(NAMESPACES))(
  "a cluster with host names restarts although they now resolve wrongly",
  { timeout: 180_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const first = lab.node("node1");
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    await stored("nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }");

    writeFileSync(first.configFile, "# edited\n", { flag: "a" });
    expect(await apply(first)).toMatchObject({ code: 0 });
    await stored("# edited");

    writeFileSync(lab.hostsFile, "10.77.0.91 node1\n10.77.0.92 node2\n");
    await Promise.all(lab.nodes.map((node) => node.crash()));
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    expect(readFileSync(first.configFile, "utf8")).toContain("node2: node2");
    const events = lab.nodes.flatMap((node) => node.logEntries().map(({ event }) => event));
    for (const event of ["definition-replaced", "definition-edited", "state-damaged"])
      expect(events).not.toContain(event);
  },
);
