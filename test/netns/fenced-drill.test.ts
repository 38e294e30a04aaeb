import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { DrillLegs } from "../../src/cli/drill/drill-run.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { IpmiLab } from "../support/ipmi-lab.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

describe.skipIf(lacks(NAMESPACES, IPMI))(
  "paceline drill --hard where fencing is real",
  { timeout: 120_000 },
  () => {
    let cluster: IpmiLab;
    let owner: LabNode;
    let other: LabNode;

    beforeAll(async () => {
      cluster = new IpmiLab({ nodes: 3, boots: true });
      await cluster.startAll();
      [owner, other] = await cluster.ownerAndOther();
    }, 120_000);
    afterAll(() => cluster?.close());

    test("nobody's machine is switched off unasked", async () => {
      const { code, stderr } = await other.paceline("drill", "vip", "--hard", "--yes");
      expect(code).toBe(1);
      expect(stderr).toMatch(/would fence node\d[\s\S]*--fence/);
      expect(cluster.orders().flat()).toEqual([]);
    });

    test("with --fence the machine is switched off and on, and gets back what it ran", async () => {
      const args = ["drill", "vip", "--hard", "--fence", "--yes", "--json"];
      const { code, stdout, stderr } = await other.paceline(...args);
      expect(code, stderr).toBe(0);
      const { away } = JSON.parse(stdout) as DrillLegs;
      expect(away.phases?.map(({ phase }) => phase)).toEqual(
        expect.arrayContaining(["detection", "fencing", "recovery"]),
      );
      expect(cluster.simOf(owner).orders).toEqual(["0", "1"]);
      const spared = cluster.nodes.filter((node) => node !== owner);
      expect(spared.flatMap((node) => cluster.simOf(node).orders)).toEqual([]);
      expect(await cluster.holders()).toEqual([owner]);
      const { stdout: history } = await other.paceline("history");
      expect(history).toMatch(/drill of vip passed/);
    });
  },
);
