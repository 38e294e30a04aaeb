import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";

/** Two nodes with storage fencing. Another manager has put the address on node1, or as a clone on both. */
async function observedPair(isClone = false) {
  const scratch = scratchDirectory("paceline-observe");
  const log = join(scratch.path, "calls");
  writeFileSync(log, "");
  const gate = (node: string) =>
    `{ agent: exec, targets: [${node}], options: { provides: unfencing }, params: { on: echo on ${node} >>${log}, off: echo off ${node} >>${log} } }`;
  const definition = `cluster: observed
nodes: { node1: { id: 7, addresses: [10.77.0.1] }, node2: { id: 3, addresses: [10.77.0.2] } }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { maintenance-mode: true, observe-only: true, fencing-enabled: true, grace-period: 2s }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 }${isClone ? "" : `, notify: echo notify >>${log}`} }
${isClone ? "  all: { clone: vip }" : ""}
fencing: { devices: { gate1: ${gate("node1")}, gate2: ${gate("node2")} } }
`;
  const lab = new Lab({ nodes: ["node1", "node2"], definition });
  onTestFinished(() => {
    lab.close();
    scratch.remove();
  });
  const [first, second] = lab.nodes as [LabNode, LabNode];
  for (const node of isClone ? lab.nodes : [first])
    await node.exec("ip", "address", "add", `${VIP}/24`, "dev", "eth0");
  first.start();
  await until("the address is found", async () => (await first.report())?.resources[0]?.nodes[0]);
  const calls = () => [...new Set(readFileSync(log, "utf8").match(/.+/g))].sort();
  return { lab, first, second, calls };
}

describe.skipIf(lacks(NAMESPACES))("observe-only", { timeout: 120_000 }, () => {
  test("the guardian of a node that has no DC yet stops nothing", async () => {
    const { first } = await observedPair();
    await first.kill();
    await until("the guardian has ended", async () => pidsIn(first.namespace).length === 0);
    expect(await first.hasAddress(VIP)).toBe(true);
  });

  test("an operator's confirmation gives the survivor quorum, which DRBD's handler needs", async () => {
    const { lab, first, second, calls } = await observedPair();
    second.start();
    await formed(lab.nodes);
    await second.crash();
    await until("node1 has lost quorum", async () => (await first.report())?.dc === null);
    expect(await first.paceline("fence", "confirm", "node2", "--yes")).toMatchObject({ code: 0 });
    await formed([first]);
    expect(calls()).toEqual([]);
  });

  test.each([false, true])(
    "no device is called until it ends, and the take-over then restarts nothing (clone: %s)",
    async (isClone) => {
      const { lab, first, second, calls } = await observedPair(isClone);
      const succeeds = async (line: string) => {
        const { code, stdout, stderr } = await first.paceline(...line.split(" "));
        expect(code, stderr).toBe(0);
        return stdout;
      };
      second.start();
      await formed(lab.nodes);
      await succeeds("wait");
      await second.kill();
      await until(
        "node1 has lost quorum",
        async () => (await first.report())?.quorum.quorate === false,
      );
      expect((await first.report())?.fencing.enabled).toBe(false);
      second.start();
      await formed(lab.nodes);
      expect([calls(), await first.hasAddress(VIP)]).toEqual([[], true]);

      expect(first.logTail(200)).not.toContain("announced");

      const early = await first.paceline("property", "set", "maintenance-mode=false", "--yes");
      expect(early.stderr).toContain("observe-only needs maintenance-mode");
      const both = await first.paceline(
        "property",
        "set",
        "maintenance-mode=false",
        "observe-only=false",
        "--yes",
      );
      expect(both.stderr).toContain("cannot end in one change");
      await succeeds("property set observe-only=false --yes");
      await succeeds("resource cleanup --wait");
      expect(calls()).toEqual(["on node1", "on node2"]);
      expect(await succeeds("property set maintenance-mode=false --yes --wait")).not.toMatch(
        /start +vip/i,
      );
      expect((await first.report())?.nodes.map(({ id }) => id)).toEqual(["7", "3"]);
    },
  );
});
