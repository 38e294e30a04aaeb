import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { tryKill } from "../../src/tools/lab/process-tree.ts";
import { FollowedPage } from "../support/followed-page.ts";
import { formed } from "../support/formed-cluster.ts";
import { boot } from "../support/lab-outage.ts";
import { labTerminals } from "../support/lab-terminals.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

describe.skipIf(lacks(NAMESPACES))(
  "a paused machine that counts as fenced",
  { timeout: 120_000 },
  () => {
    let lab: Lab;
    const log = join(tmpdir(), `paceline-final-${process.pid}`);
    afterEach(() => {
      lab.close();
      rmSync(log, { force: true });
    });

    const count = (action: string): number => {
      const lines = readFileSync(log, "utf8").split("\n");
      return lines.filter((line) => line.endsWith(` ${action}`)).length;
    };

    function signalAll({ namespace }: LabNode, signal: NodeJS.Signals): void {
      for (const pid of pidsIn(namespace)) tryKill(pid, signal);
    }

    /** Freezes all processes of node1 until its app runs elsewhere. Watchdogs and sysrq triggers are files. */
    async function pausedAndReplaced(): Promise<[LabNode, LabNode]> {
      lab = new Lab({
        nodes: ["node1", "node2", "node3"],
        definition: `cluster: final
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-watchdog-timeout: 8s, grace-period: 2s }
resources:
  app: { agent: dummy, params: { log: ${log} }, prefer: [node1] }
`,
        daemonArgs: ["--watchdog", "NODEDIR/watchdog", "--sysrq", "NODEDIR/sysrq"],
      });
      writeFileSync(log, "");
      for (const node of lab.nodes) {
        writeFileSync(join(node.directory, "watchdog"), "");
        node.start();
      }
      await formed(lab.nodes);
      const [holder, other] = lab.nodes as [LabNode, LabNode];
      await other.paceline("resource", "migrate", "app", "node1", "--wait");
      await other.paceline("resource", "clear", "app", "--wait");
      writeFileSync(log, "");
      signalAll(holder, "SIGSTOP");
      await until("the app runs elsewhere", async () => count("start") === 1);
      return [holder, other];
    }

    async function expectResetWithoutStop({ directory }: LabNode): Promise<void> {
      await until(
        "it is reset",
        async () => existsSync(join(directory, "sysrq")) || count("stop") > 0,
      );
      expect(count("stop")).toBe(0);
    }

    test("resets itself, status reports the overlap, and the manual ends the report", async () => {
      const [holder, other] = await pausedAndReplaced();
      signalAll(holder, "SIGCONT");
      await expectResetWithoutStop(holder);
      await holder.crash();
      await until("status reports it", async () =>
        (await other.paceline("status")).stdout.includes("node1 was recorded as off"),
      );
      expect(count("stop")).toBe(0);
      boot(holder);
      await formed(lab.nodes);
      const page = new FollowedPage("missing-nodes", labTerminals(lab));
      await page.follow("A node ran while it counted as off", other.name);
    });

    test("whose daemon has died is left to the next daemon by its guardian", async () => {
      const [holder] = await pausedAndReplaced();
      await holder.kill();
      signalAll(holder, "SIGCONT");
      const report = join(holder.runDir, "guardian.report");
      await until("the guardian has decided", async () => existsSync(report));
      holder.start();
      await expectResetWithoutStop(holder);
    });
  },
);
