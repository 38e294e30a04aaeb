import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import type { AvailabilityReport } from "../../src/monitoring/availability.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { PresenceWatcher } from "../support/presence-watcher.ts";
import { Prober, startEchoes } from "../support/prober.ts";

const VIP = "10.77.0.100";
const PORT = 7007;

function definition(count: number, more = ""): string {
  const nodes = Array.from({ length: count }, (_, i) => `node${i + 1}: 10.77.0.${i + 1}`);
  return `cluster: rolling
nodes: { ${nodes.join(", ")} }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
${more}resources:
  vip: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
  work: { agent: dummy }
`;
}

const UNFENCED = "properties: { fencing-enabled: false }\n";

const SLOW_RESOURCE = "slow: { agent: ocf:paceline:slow, meta: { resource-stickiness: 100 } }";
/** Its probe ends after the restarted daemon has joined. */
const SLOW_AGENT = `#!/bin/sh
[ "$1" != monitor ] || sleep 1.5
exec "${join(ROOT, "agents/dummy")}" "$@"
`;

describe.skipIf(lacks(NAMESPACES))(
  "daemons are restarted, resources stay",
  { timeout: 180_000 },
  () => {
    let lab: Lab;
    let stopWatching: (() => void) | undefined;
    afterEach(() => {
      stopWatching?.();
      lab.close();
    });

    async function start(count: number, more: string): Promise<readonly LabNode[]> {
      const nodes = Array.from({ length: count }, (_, i) => `node${i + 1}`);
      lab = new Lab({ nodes, definition: definition(count, more) });
      for (const node of lab.nodes) node.start();
      await settled(lab.nodes);
      return lab.nodes;
    }

    async function settled(nodes: readonly LabNode[]): Promise<void> {
      await until("all are there and nothing is left to do", async () => {
        const reports = await Promise.all(nodes.map((node) => node.report()));
        return reports.every(
          (report) =>
            report?.transition.state === "idle" &&
            report.nodes.every(({ state }) => state === "online") &&
            report.resources.every(({ role, nodes: on }) => role === "Started" && on.length === 1),
        );
      });
    }

    async function places(): Promise<string> {
      const report = await lab.nodes[0]?.report();
      return JSON.stringify(report?.resources.map(({ id, nodes }) => [id, nodes]));
    }

    test.each([
      ["three nodes", 3, UNFENCED],
      ["two nodes", 2, `${UNFENCED}quorum: { auto-tie-breaker: true }\n`],
    ])("%s, one daemon after the other: the client notices nothing", async (_, count, more) => {
      const nodes = await start(count, more);
      const before = await places();
      await startEchoes(lab, VIP, PORT);
      const prober = new Prober(lab, VIP, PORT);
      const owner = (await holders(nodes))[0] as LabNode;
      await prober.awaitNode(owner.name);
      const watcher = new PresenceWatcher(lab, VIP);
      stopWatching = () => watcher.stop();
      await until("the address is watched", async () => watcher.presences.length > 0);
      const begin = Date.now();
      const marks = nodes.map((node) => readFileSync(node.logFile, "utf8").length);
      for (const node of nodes) {
        await node.restart();
        await settled(nodes);
      }
      expect(await places()).toBe(before);
      for (const [i, node] of nodes.entries()) {
        const since = readFileSync(node.logFile, "utf8").slice(marks[i]);
        expect(since).toContain('"event":"restart-awaited"');
        expect(since).not.toMatch(/"operation":"(start|stop)"/);
        expect(since).not.toContain('"event":"guardian-acted"');
      }
      const restarted = async () => {
        const entries = (await owner.ask({ method: "timeline", limit: 1_000 })) ?? [];
        const notes = entries.filter(({ fact }) => fact?.code === "NODE_RESTARTS");
        return new Set(notes.map(({ node }) => node)).size === count;
      };
      await until("the timeline tells of each restart", restarted);
      const { stdout } = await owner.paceline("report", "--json");
      const { incidents } = JSON.parse(stdout) as AvailabilityReport;
      expect(incidents.filter(({ from }) => from >= begin)).toEqual([]);
      expect(watcher.presences).toMatchObject([{ node: owner.name, to: undefined }]);
      expect(new Set(prober.answers.map((answer) => answer.node))).toEqual(new Set([owner.name]));
      prober.stop();
    });

    test("a resource without stickiness stays in place while another node's daemon restarts", async () => {
      lab = new Lab({
        nodes: ["node1", "node2", "node3"],
        definition: definition(3, UNFENCED).replace(/ {2}vip: .*/, `  ${SLOW_RESOURCE}`),
        withAgents: true,
      });
      const { nodes } = lab;
      writeFileSync(join(lab.agentDir, "slow"), SLOW_AGENT, { mode: 0o755 });
      for (const node of nodes) node.start();
      await settled(nodes);
      const owner = lab.node("node2");
      // If `slow` counted as stopped, it would be placed on node1, and `work` would make room for it.
      for (const words of ["migrate slow node2", "migrate work node1", "clear slow", "clear work"])
        expect((await owner.paceline("resource", ...words.split(" "), "--wait")).code).toBe(0);
      expect(await places()).toBe('[["slow",["node2"]],["work",["node1"]]]');
      const marks = nodes.map((node) => readFileSync(node.logFile, "utf8").length);
      await owner.restart();
      await settled(nodes);
      for (const [i, node] of nodes.entries()) {
        const since = readFileSync(node.logFile, "utf8").slice(marks[i]);
        expect(since).not.toMatch(/"operation":"(start|stop)"/);
      }
    });

    test("who does not come back in time is taken over, and holds nothing by then", async () => {
      const nodes = await start(3, UNFENCED);
      const [owner] = (await holders(nodes)) as [LabNode];
      const others = nodes.filter((node) => node !== owner);
      await owner.endForRestart();
      const row = async () =>
        (await others[0]?.report())?.nodes.find(({ name }) => name === owner.name);
      await expect.poll(async () => (await row())?.detail).toContain("its daemon restarts");
      const taken = await until("another node has the address", async () => {
        const [holder, second] = await holders(nodes);
        expect(second).toBeUndefined();
        return holder !== undefined && holder !== owner ? holder : undefined;
      });
      expect(others).toContain(taken);
      await until("the timeline has it as a failover", async () => {
        const { stdout } = await taken.paceline("report", "--json");
        return (JSON.parse(stdout) as AvailabilityReport).failovers > 0;
      });
      owner.start();
      await settled(nodes);
    });
  },
);

async function holders(nodes: readonly LabNode[]): Promise<LabNode[]> {
  const found: LabNode[] = [];
  for (const node of nodes) if (await node.hasAddress(VIP)) found.push(node);
  return found;
}
