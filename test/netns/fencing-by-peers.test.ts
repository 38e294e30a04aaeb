import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

describe.skipIf(lacks(NAMESPACES))("a power switch", { timeout: 120_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  const file = (name: string) => join(lab.directory, `key.${name}`);
  const orders = () => readFileSync(file("orders"), "utf8").trim().split("\n");

  function says(node: LabNode, command: string, pattern: RegExp): Promise<unknown> {
    const matches = async () => pattern.test((await node.paceline(...command.split(" "))).stdout);
    return until(`${command} says ${pattern}`, matches, 60_000);
  }

  /** db runs on node2. The switch waits before and after it cuts the power. */
  async function start(nodes: string[], seconds: { before: number; after: number }): Promise<void> {
    const definition = `cluster: switched
nodes: { ${nodes.map((name, i) => `${name}: 10.77.0.${i + 1}`).join(", ")} }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { grace-period: 2s }
resources:
  db: { agent: dummy }
constraints: { location: [{ resource: db, node: node2, score: INFINITY }] }
fencing:
  devices:
    pdu: { agent: exec, targets: [${nodes}], params: { command: 'sh KEYFILE.switch $1 $2' } }
`;
    lab = new Lab({ nodes, definition });
    for (const { name, namespace } of lab.nodes)
      writeFileSync(file(name), endAllInCommand(namespace));
    const script = `by=node$(ip -4 -o addr | sed -n 's/.* inet 10.77.0.\\([0-9]\\).*/\\1/p')
if [ -e ${file("refuses")}-$by ]; then echo access denied >&2; exit 1; fi
case $1 in
  off) echo "$by>$2" >> ${file("orders")}
    sleep ${seconds.before}; sh ${file("")}$2; touch ${file("dark")}-$2; sleep ${seconds.after} ;;
  on) rm ${file("dark")}-$2 ;;
  status) if [ -e ${file("dark")}-$2 ]; then echo off; fi ;;
esac`;
    writeFileSync(file("switch"), script);
    for (const node of lab.nodes) node.start();
    await says(lab.node("node1"), "status", /db .* node2/);
    await says(lab.node("node1"), "status", /all is well/);
  }

  test("that takes 6 s is called only by the serving one of two nodes", async () => {
    await start(["node1", "node2"], { before: 6, after: 0 });
    lab.setCable(lab.node("node1"), false);
    await says(lab.node("node2"), "fence history", /reboot +node1 +succeeded/);
    expect(orders()).toEqual(["node2>node1"]);
  });

  test("that answers after the quorum is gone lets `fence reboot PEER` exit with 0", async () => {
    await start(["node1", "node2"], { before: 0, after: 3 });
    const result = await lab.node("node2").paceline("fence", "reboot", "node1", "--yes");
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining("verified off") });
    expect(orders()).toEqual(["node2>node1"]);
  });

  test("that refuses the DC is called by another node", async () => {
    await start(["node1", "node2", "node3"], { before: 0, after: 0 });
    const node1 = lab.node("node1");
    const dc = await until(
      "an idle node is the DC",
      async () => (await node1.report())?.dc?.match(/node[13]/)?.[0],
    );
    writeFileSync(file(`refuses-${dc}`), "");
    expect((await node1.paceline("fence", "test", "node2")).stdout).toContain(
      `${dc} cannot reach it`,
    );
    expect((await node1.paceline("fence", "status")).stdout).toContain(`${dc} cannot reach it`);
    lab.setCable(lab.node("node2"), false);
    await says(node1, "fence history", /reboot +node2 +succeeded/);
    await says(node1, "status", /db .* node[13]/);
    expect(orders()).toEqual([`${dc === "node1" ? "node3" : "node1"}>node2`]);
  });
});
