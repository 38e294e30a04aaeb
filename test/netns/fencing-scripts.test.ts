import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Each action is a script beside the key file. Like Python, the command exits with 2 if that is missing. */
const DEFINITION = `cluster: scripted
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { grace-period: 2s }
resources:
  db: { agent: dummy, prefer: [node1] }
fencing:
  devices:
    pdu:
      agent: exec
      targets: [node1]
      params: { command: 'f=KEYFILE.$1; test -e $f || exit 2; sh $f' }
`;

describe.skipIf(lacks(NAMESPACES))("a fence script", { timeout: 180_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  const file = (name: string) => join(lab.directory, `key.${name}`);

  function install(): void {
    writeFileSync(
      file("off"),
      `${endAllInCommand(lab.node("node1").namespace)}; touch ${file("dark")}`,
    );
    writeFileSync(file("status"), `test ! -e ${file("dark")} || exit 2`);
  }

  function says(node: LabNode, command: string, pattern: RegExp): Promise<unknown> {
    const matches = async () => pattern.test((await node.paceline(...command.split(" "))).stdout);
    return until(`${command} says ${pattern}`, matches, 60_000);
  }

  test("that is missing fences nobody; once repaired, the next DC finishes its reboot", async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    const [node1, node2] = lab.nodes as [LabNode, LabNode];
    for (const node of lab.nodes) node.start();
    await says(node2, "status", /pdu reported node1 as off while it was running/);
    await says(node2, "status", /db .* node1/);
    expect((await node2.paceline("fence", "test", "node1")).code).toBe(1);

    lab.setCable(node1, false);
    await says(node2, "status", /fencing of node1 failed/);
    expect((await node2.paceline("fence", "history")).stdout).not.toContain("succeeded");
    lab.setCable(node1, true);
    await until(
      "the failure is no longer reported",
      async () => {
        const { stdout } = await node2.paceline("status");
        return /node1 +online/.test(stdout) && !stdout.includes("fencing of node1");
      },
      60_000,
    );
    install();
    await until(
      "the device is trusted",
      async () => (await node2.paceline("fence", "test", "node1")).code === 0,
    );
    await until(
      "the check passes",
      async () => (await node2.paceline("status", "--check")).code === 0,
    );

    lab.setCable(node1, false);
    await says(node2, "fence history", /reboot +node1 +still off/);
    const dc = lab.node(
      await until("there is a DC", async () => (await node2.report())?.dc ?? undefined),
    );
    await dc.crash();
    writeFileSync(file("on"), `rm ${file("dark")}`);
    dc.start();
    await says(node2, "fence history", /reboot +node1 +succeeded/);
    expect(existsSync(file("dark"))).toBe(false);
  });
});
