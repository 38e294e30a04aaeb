import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: offline
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
resources: { work: { agent: dummy }, idle: { agent: dummy } }
fencing:
  devices:
    power: { agent: exec, targets: [node1, node2, node3], params: { off: touch KEYFILE.fenced, on: "true", status: "true" } }
`;

let lab: Lab | undefined;
afterEach(() => lab?.close());

/** Runs a step as the refusal words it. */
async function follow(step: string, nodes: readonly LabNode[]): Promise<void> {
  const [place = "", command = ""] = step.split(": ");
  const ordered = place.includes("reverse") ? nodes.toReversed() : nodes;
  for (const node of place.includes("one node") ? nodes.slice(0, 1) : ordered) {
    if (command === "systemctl stop paceline") await node.stop();
    else if (command === "systemctl start paceline") node.start();
    else {
      const more = command.includes("set-offline") ? ["--state-dir", node.stateDir] : ["--yes"];
      expect(await node.paceline(...command.split(" ").slice(1), ...more)).toMatchObject({
        code: 0,
      });
    }
  }
  if (command === "systemctl start paceline") await formed(nodes);
}

test.skipIf(lacks(NAMESPACES))(
  "the printed steps change the port and the key without a fencing, and keep the stored state",
  { timeout: 180_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    const { nodes, directory } = lab;
    const [one, two, late] = nodes as [LabNode, LabNode, LabNode];
    for (const node of nodes) node.start();
    await formed(nodes);
    await one.paceline("resource", "stop", "idle");
    const key = join(directory, "new-key");
    writeFileSync(key, `2:${"c3".repeat(32)}\n`, { mode: 0o600 });
    const edited = readFileSync(one.configFile, "utf8").replace(
      /key-file: [^,]+/,
      `port: 7701, key-file: ${key}`,
    );

    writeFileSync(late.configFile, edited);
    await late.restart();
    await until(
      "the restart refuses the edit",
      async () => late.logTail(200).includes("set-offline"),
      60_000,
    );
    const refused = await one.paceline("config", "apply", "--yes", late.configFile);
    expect(refused.code).toBe(1);
    const steps = refused.stderr
      .split("\n")
      .filter((line) => /^ +\d\. .*: (paceline|systemctl) /.test(line));
    const early = ["config", "set-offline", "messaging.port=7702", "--state-dir", late.stateDir];
    expect(await late.paceline(...early)).toMatchObject({ code: 1 });
    await late.stop();
    await formed([one, two]);
    for (const step of steps) await follow(step, [one, two]);
    await follow(steps.find((step) => step.includes("set-offline"))!, [late]);
    late.start();
    await formed(nodes);

    expect((await late.exec("ss", "-uln")).stdout).toContain("10.77.0.3:7701");
    const { stdout } = await late.paceline("config", "show");
    expect(stdout).toContain("port: 7701");
    expect(stdout).toContain(key);
    const active = (await late.report())?.resources.filter((each) => each.nodes.length > 0);
    expect(active?.map(({ id }) => id)).toEqual(["work"]);
    expect((await one.paceline("config", "rollback", "1", "--yes")).stderr).toContain(
      "messaging.port=7700",
    );
    expect(existsSync(join(directory, "key.fenced"))).toBe(false);
  },
);
