import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  EARLIER_RELEASES,
  GIT_HISTORY,
  RELEASE_0_1,
  RELEASE_0_3,
} from "../support/released-build.ts";

const DEFINITION = `cluster: mixed
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24, nic: eth0 } }
  app: { agent: dummy, meta: { harmless-twice: true } }
`;

/** Six times three daemons start, maybe beside much else. */
const PATIENCE_MS = 180_000;

/** What an operator of the earlier release has left in the cluster. */
interface Memory {
  readonly history: readonly { readonly version: number; readonly comment?: string }[];
  readonly override: string | undefined;
  readonly placement: string;
}

describe.skipIf(lacks(NAMESPACES, GIT_HISTORY)).each(EARLIER_RELEASES)(
  "a cluster that began with $version",
  (earlier) => {
    let lab: Lab;
    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
      for (const node of lab.nodes) node.start(earlier.daemon);
      await settled();
    }, 600_000);
    afterAll(() => lab?.close());

    /** `paceline` of the earlier release, on a node. */
    async function formerly(node: LabNode, ...args: string[]) {
      const command = [process.execPath, earlier.command, "--run-dir", node.runDir];
      return await run("ip", ["netns", "exec", node.namespace, ...command, ...args]);
    }

    async function settled(): Promise<void> {
      await until(
        "the nodes are a cluster, and nothing is left to do",
        async () => {
          const reports = await Promise.all(lab.nodes.map((node) => node.report()));
          return reports.every((report) => {
            const online = report?.nodes.filter(({ state }) => state === "online").length === 3;
            const serves = report?.resources.every(({ role }) => role === "Started") === true;
            return online && serves && report?.transition.state === "idle";
          });
        },
        PATIENCE_MS,
      );
    }

    async function memory(node: LabNode): Promise<Memory> {
      const report = await node.report();
      const history = (await node.ask({ method: "config-history" })) ?? [];
      const placement = report?.resources.map(({ id, nodes }) => `${id} ${nodes.join()}`) ?? [];
      return {
        history: history.map(({ version, comment }) => ({ version, ...(comment && { comment }) })),
        override: report?.overrides.map(({ id, reason }) => `${id}: ${reason}`).join(),
        placement: placement.join(", "),
      };
    }

    if (earlier === RELEASE_0_1)
      test("is not asked what would come of a change: it would never answer", async () => {
        const { code, stderr } = await lab.node("node1").paceline("drill", "app", "--yes");
        expect(code).toBe(1);
        expect(stderr).toMatch(
          /the daemon on node\d runs an earlier release[\s\S]*upgrade paceline/,
        );
      }, 60_000);

    test("is upgraded node by node, keeps all it knows, and takes an old node back", async () => {
      const [one, , three] = lab.nodes as [LabNode, LabNode, LabNode];
      const banned = await formerly(one, "resource", "ban", "app", "node3", "--reason", "new disk");
      expect(banned).toMatchObject({ code: 0 });
      await settled();
      const before = await memory(one);
      expect(before.override).toContain("new disk");
      const formerStatus = await formerly(one, "status", "--json");

      for (const node of lab.nodes) {
        await node.endForRestart();
        node.start();
        await settled();
        expect(await memory(node)).toEqual(before);
        // Either command speaks with either daemon.
        for (const each of lab.nodes) {
          expect((await formerly(each, "status")).code).toBe(0);
          expect((await each.paceline("status")).code).toBe(0);
        }
      }
      const status = JSON.parse((await formerly(one, "status", "--json")).stdout) as unknown;
      const missing = shapeOf(JSON.parse(formerStatus.stdout)).filter(
        // A daemon that has restarted has not measured a start yet.
        (field) => !shapeOf(status).includes(field) && !field.endsWith(".isMeasured"),
      );
      expect(missing).toEqual([]);

      // Somebody thinks better of it: the state that this release wrote is read by the earlier one.
      await three.endForRestart();
      three.start(earlier.daemon);
      await settled();
      expect(await memory(three)).toEqual(before);
      const cleared = await formerly(three, "resource", "clear", "app");
      expect(cleared).toMatchObject({ code: 0 });
      expect((await one.report())?.overrides).toEqual([]);
    }, 900_000);

    if (earlier === RELEASE_0_3)
      test("takes edits beside the old node, except those that it would misunderstand", async () => {
        const one = lab.node("node1");
        const updated = await one.paceline(
          "resource",
          "update",
          "app",
          "fake=1",
          "--json",
          "--wait",
        );
        expect(JSON.parse(updated.stdout).checks).toContainEqual(
          expect.objectContaining({ node: "node3", unchecked: "older-release" }),
        );
        const file = join(lab.directory, "edited.yaml");
        const { text } = (await one.ask({ method: "config-show" }))!;
        writeFileSync(file, text.replace("fake:", "other:"));
        expect(await one.paceline("resource", "stop", "app")).toMatchObject({ code: 0 });
        const { history } = await memory(one);
        for (const command of [
          ["resource", "rename", "app", "web"],
          ["config", "apply", file, "--revert-on-failure"],
        ]) {
          expect((await one.paceline(...command)).stderr).toMatch(/upgrade .*paceline/);
        }
        expect((await memory(one)).history).toEqual(history);
      }, 120_000);
  },
);

/** All paths of a value with their types; the members of a list count as one. */
function shapeOf(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => shapeOf(each, `${path}[]`));
  if (typeof value !== "object" || value === null) return [path];
  return Object.entries(value).flatMap(([key, inner]) => shapeOf(inner, `${path}.${key}`));
}
