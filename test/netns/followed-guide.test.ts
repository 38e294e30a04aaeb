import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { paceline } from "../cli/fake-daemon.ts";
import { formed } from "../support/formed-cluster.ts";
import { GUIDE_TASKS } from "../support/guide-tasks.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: guide # a comment
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
`;

describe.skipIf(lacks(NAMESPACES, "fence_dummy"))(
  "a guide for pcs, typed into a cluster",
  { timeout: 120_000 },
  () => {
    let lab: Lab;
    const run = (line: string) => paceline(lab.node("node1").runDir, line);
    const must = async (line: string) => {
      // The nodes of a lab share their files, and the built-in agents keep their state apart.
      const own = line.replace(/ocf:\w+:(\w+)/, (_, type) => type.toLowerCase());
      const { exit, out, err } = await run(own);
      expect(exit, `${line}: ${out}${err}`).toBe(0);
      return out;
    };
    const places = async (id: string, role = "Started") => {
      await must("wait");
      const rows: { nodes: string[]; role: string }[] = JSON.parse(
        await must(`resource status ${id} --json`),
      );
      return rows.flatMap((row) => (row.role === role ? row.nodes : [])).sort();
    };
    const inBatch = async (lines: readonly string[]) => {
      const file = join(lab.node("node1").directory, "batch");
      const before = await must("config");
      await must(`cluster cib ${file}`);
      for (const line of lines) await must(`-f ${file} ${line}`);
      expect(await must("config")).toBe(before);
      await must(`cluster cib-push ${file} --config`);
    };

    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
      for (const node of lab.nodes) node.start();
      await formed(lab.nodes);
    }, 120_000);
    afterAll(() => lab.close());

    test("adds a fence device that answers", async () => {
      const state = join(lab.node("node1").directory, "power");
      writeFileSync(state, "on");
      await inBatch([...GUIDE_TASKS.fencing, `stonith update power status_file=${state}`]);
      await must("cluster verify --full");
      await must("fence test node2");
      expect(await must("stonith")).toContain("power");
    });

    test("keeps a service with its address, where stickiness outweighs a preference", async () => {
      for (const line of GUIDE_TASKS.service) await must(`${line} --wait`);
      expect(await places("Shop")).toEqual(["node1"]);
      await must("resource move Shop node2");
      expect(await places("Front")).toEqual(["node2"]);
      await must("resource clear Shop");
    });

    test("moves the service with its storage during a standby", async () => {
      await inBatch(GUIDE_TASKS.storage);
      await must("node standby node2");
      expect([await places("Mirror-clone", "Promoted"), await places("Shop")]).toEqual([
        ["node1"],
        ["node1"],
      ]);
      await must("node unstandby node2");
      expect(await places("Mirror-clone", "Unpromoted")).toHaveLength(1);
    });

    test("makes the storage active on both nodes", async () => {
      for (const line of GUIDE_TASKS.locking) await must(line);
      expect(await places("Shop")).toEqual([]);
      await inBatch(GUIDE_TASKS.bothActive);
      expect(await places("Files-clone")).toEqual(["node1", "node2"]);
      expect(await places("Shop")).toHaveLength(1);
      expect(await must("config")).toContain("guide # a comment\n");
    });

    test("lets enable and disable undo stop and start", async () => {
      for (const verb of ["disable", "start", "disable"])
        await must(`resource ${verb} Shop --wait`);
      expect(await places("Shop")).toEqual([]);
      for (const verb of ["stop", "enable"]) await must(`resource ${verb} Shop --wait`);
      expect(await places("Shop")).toHaveLength(1);
    });

    test("does not start the members of a stopped group by dissolving it", async () => {
      await must("resource group add web Front Shop");
      await must("resource stop web");
      expect((await run("resource ungroup web")).err).toContain("paceline resource start web");
      expect(await places("Front")).toEqual([]);
    });
  },
);
