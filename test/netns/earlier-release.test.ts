import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { finishedFenceHistory, IpmiLab } from "../support/ipmi-lab.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  EARLIER_RELEASES,
  GIT_HISTORY,
  RELEASE_0_3,
  RELEASE_0_4,
  type ReleasedBuild,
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

/** Longer than the detection and the grace period, after which a lost node would be fenced. */
const LOST_AFTER_MS = 8_000;

/** The state that an operator created under the earlier release. */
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

    async function withBan(): Promise<Memory> {
      const one = lab.node("node1");
      const banned = await formerly(one, "resource", "ban", "app", "node3", "--reason", "new disk");
      expect(banned).toMatchObject({ code: 0 });
      await settled();
      const before = await memory(one);
      expect(before.override).toContain("new disk");
      return before;
    }

    if (earlier !== RELEASE_0_4) {
      test("is upgraded while all daemons are stopped, and keeps its state", async () => {
        const { history, override } = await withBan();
        for (const node of lab.nodes) await node.stop();
        for (const node of lab.nodes) node.start();
        await formed(lab.nodes);
        await settled();
        for (const node of lab.nodes)
          expect(await memory(node)).toMatchObject({ history, override });
      }, 900_000);
      return;
    }

    test("is upgraded node by node, keeps its state, and accepts a downgraded node", async () => {
      const [one, , three] = lab.nodes as [LabNode, LabNode, LabNode];
      const before = await withBan();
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

    test("accepts a rename and --revert-on-failure while an old node is a member", async () => {
      const one = lab.node("node1");
      const file = join(lab.directory, "edited.yaml");
      const { text } = (await one.ask({ method: "config-show" }))!;
      writeFileSync(file, text.replace("agent: dummy,", "agent: dummy, params: { fake: 1 },"));
      for (const command of [
        ["config", "apply", file, "--revert-on-failure"],
        ["resource", "stop", "app", "--wait"],
        ["resource", "rename", "app", "web", "--wait"],
      ]) {
        expect(await one.paceline(...command)).toMatchObject({ code: 0 });
      }
      expect((await lab.node("node3").report())?.overrides).toMatchObject([{ target: "web" }]);
    }, 180_000);
  },
);

describe.skipIf(lacks(NAMESPACES, IPMI, GIT_HISTORY))("with fencing", { timeout: 400_000 }, () => {
  async function started({ daemon }: ReleasedBuild): Promise<IpmiLab> {
    const site = new IpmiLab({ nodes: 3 });
    onTestFinished(() => site.close());
    for (const sim of site.sims) sim.start();
    for (const node of site.nodes) node.start(daemon);
    await formed(site.nodes);
    return site;
  }

  async function restartWith(site: IpmiLab, node: LabNode, daemon?: string): Promise<void> {
    await node.endForRestart();
    node.start(daemon);
    await formed(site.nodes);
  }

  const dcOf = async (site: IpmiLab): Promise<LabNode> =>
    site.lab.node(
      await until("there is a DC", async () => (await site.nodes[0]!.report())?.dc ?? undefined),
    );

  /** A DC that returns before the others have elected a successor may be elected again. */
  async function passDcRole(site: IpmiLab, dc: LabNode, others: readonly LabNode[]): Promise<void> {
    await dc.endForRestart();
    await until("another node is the DC", async () => {
      const name = (await others[0]!.report())?.dc;
      return others.some((node) => node.name === name);
    });
    dc.start(RELEASE_0_4.daemon);
    await formed(site.nodes);
  }

  async function moveTo(site: IpmiLab, node: LabNode): Promise<void> {
    for (const other of site.nodes.filter((each) => each !== node)) {
      const banned = await node.paceline("resource", "ban", "vip", other.name, "--wait");
      expect(banned).toMatchObject({ code: 0 });
    }
    expect(await node.paceline("resource", "clear", "vip", "--wait")).toMatchObject({ code: 0 });
    expect(await site.holders()).toEqual([node]);
  }

  test.each(["0.4", "this release"])(
    "a rolling upgrade from 0.4 survives the isolation of the holder, under a DC of %s",
    async (dcRelease) => {
      const site = await started(RELEASE_0_4);
      const last = await dcOf(site);
      const upgraded = site.nodes.filter((node) => node !== last);
      for (const node of upgraded) await restartWith(site, node);
      if (dcRelease !== "0.4") await passDcRole(site, last, upgraded);
      const victim = dcRelease === "0.4" ? upgraded[0]! : last;
      const others = site.nodes.filter((node) => node !== victim);
      await moveTo(site, victim);
      expect((await dcOf(site)) === last).toBe(dcRelease === "0.4");
      expect(site.journal()).toEqual([]);

      site.lab.setCable(victim, false, 0);
      const successor = await until(
        "another node has the address",
        async () => (await site.holders()).find((node) => node !== victim),
        60_000,
      );
      expect(site.simOf(victim).orders[0]).toBe("0");
      expect(await finishedFenceHistory(successor)).toMatch(
        new RegExp(`reboot +${victim.name} +succeeded`),
      );
      site.lab.setCable(victim, true, 0);
      victim.start(victim === last ? RELEASE_0_4.daemon : undefined);
      await formed(site.nodes);

      const holders = await site.holders();
      await restartWith(site, last);
      expect(holders).toHaveLength(1);
      expect(await site.holders()).toEqual(holders);
      expect(site.simOf(victim).orders).toEqual(["0", "1"]);
      expect(others.flatMap((node) => site.simOf(node).orders)).toEqual([]);
    },
  );

  test("a daemon that skips 0.4 exits, and the cluster of 0.3 continues", async () => {
    const site = await started(RELEASE_0_3);
    await until("one has the address", async () => (await site.holders()).length === 1);
    const [holder, idle] = await site.ownerAndOther();
    const expectExit = async (node: LabNode): Promise<void> => {
      node.start();
      await node.ended();
      expect(node.exitCode).toBe(100);
      expect(node.logTail(20)).toMatch(
        new RegExp(`node\\d runs a release before 0\\.4.*install 0\\.4 on ${node.name}`),
      );
    };

    // A node that has left is not fenced, and its state still suits 0.4.
    await idle.stop();
    await expectExit(idle);
    await sleep(LOST_AFTER_MS);
    idle.start(RELEASE_0_4.daemon);
    await formed(site.nodes);
    expect(site.journal()).toEqual([]);
    expect(await site.holders()).toEqual([holder]);

    // A node whose resources were left running is lost, as after a crash.
    await holder.endForRestart();
    await expectExit(holder);
    const report = join(holder.runDir, "guardian.report");
    await until(
      "the guardian removes the address",
      async () =>
        existsSync(report) &&
        readFileSync(report, "utf8").includes(`addresses-removed ${site.vip}`),
    );
    await until(
      "another node has the address",
      async () => (await site.holders()).some((node) => node !== holder),
      60_000,
    );
    expect(site.simOf(holder).orders[0]).toBe("0");
    expect(site.orders().filter((orders) => orders.length > 0)).toHaveLength(1);
  });
});

/** All paths of a value with their types; the members of a list count as one. */
function shapeOf(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => shapeOf(each, `${path}[]`));
  if (typeof value !== "object" || value === null) return [path];
  return Object.entries(value).flatMap(([key, inner]) => shapeOf(inner, `${path}.${key}`));
}
