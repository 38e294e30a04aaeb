import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { boot, confirmOff, succeeds, untilStatus } from "../support/lab-outage.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const DEFINITION = `cluster: pair
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
fencing:
  devices:
    switch: { agent: exec, targets: [node1, node2], params: { off: "false", on: "true", status: "true" } }
resources:
  db: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
`;

const serves = (node: LabNode) => until(`${node.name} serves`, () => node.hasAddress(VIP), 60_000);

/** node1 has run alone, committed an edit and a stop, and lost power. node2 has taken over. */
async function takenOver() {
  const lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
  onTestFinished(() => lab.close());
  const [node1, node2] = lab.nodes as [LabNode, LabNode];
  for (const node of lab.nodes) node.start();
  await formed(lab.nodes);
  await node2.stop();
  await formed([node1]);
  await node1.restart();
  await formed([node1]);
  const original = readFileSync(node1.configFile, "utf8");
  const edited = `${original}  job: { agent: dummy }\n`;
  writeFileSync(node1.configFile, edited);
  await succeeds(node1, "config", "apply", node1.configFile, "--yes");
  await succeeds(node1, "resource", "stop", "db");
  await node1.crash();
  boot(node2);
  expect(await confirmOff(node2, node1)).toContain("Changes that only node1 has");
  await serves(node2);
  return { node1, node2, original, edited };
}

const outage = test.skipIf(lacks(NAMESPACES));

outage("the returning node waits, yields and saves its changes", { timeout: 180_000 }, async () => {
  const { node1, node2, original, edited } = await takenOver();
  await node2.exec(
    "nft",
    "table inet late { chain in { type filter hook input priority 0; iif eth0 drop; }; chain out { type filter hook output priority 0; oif eth0 drop; }; }",
  );
  boot(node1);
  await untilStatus(node1, "waiting for node2, which may have continued");
  await node1.restart();
  await untilStatus(node1, "waiting for node2, which may have continued");
  await node2.exec("nft", "delete table inet late");
  const status = await untilStatus(node1, "paceline node acknowledge node1");
  await formed([node1, node2]);
  const directory = /saved on node1 in (\S+);/.exec(status)![1];
  expect(readFileSync(`${directory}/cluster.yaml`, "utf8")).toBe(edited);
  expect(readFileSync(`${directory}/overrides.json`, "utf8")).toContain('"stop:db"');
  expect(readFileSync(node1.configFile, "utf8")).toBe(original);
  expect((await node2.paceline("status", "--check")).code).toBe(1);
  await succeeds(node1, "node", "acknowledge", "node1");
  await succeeds(node2, "wait", "--check");
  expect([await node1.hasAddress(VIP), await node2.hasAddress(VIP)]).toEqual([false, true]);
});

outage("an operator chooses between two forced sides", { timeout: 180_000 }, async () => {
  const { node1, node2 } = await takenOver();
  await node2.crash();
  boot(node1);
  await confirmOff(node1, node2);
  boot(node2);
  for (const node of [node1, node2]) await untilStatus(node, "paceline node choose-state NODE");
  await succeeds(node1, "node", "choose-state", "node2", "--yes");
  await untilStatus(node2, 'the override "db is asked to stay stopped"');
  await untilStatus(node1, "2 of 2 votes");
});
