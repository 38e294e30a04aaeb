import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ResourceReport } from "../../src/model/reports/status-report.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { FailingAgent } from "../support/failing-agent.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: again
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
defaults: { resource: { resource-stickiness: 100 } }
resources:
  db: { agent: "ocf:paceline:failing" }
  web: { agent: "ocf:paceline:failing" }
  cache: { agent: "ocf:paceline:failing" }
  cache-set: { clone: cache }
`;

/** The longest pause, and what a busy machine takes. */
const PATIENCE_MS = 60_000;

describe.skipIf(lacks(NAMESPACES))(
  "what failed is tried again, on real daemons",
  { timeout: 200_000 },
  () => {
    let lab: Lab;
    let agent: FailingAgent;

    beforeAll(() => {
      lab = new Lab({
        nodes: ["node1", "node2", "node3"],
        definition: DEFINITION,
        withAgents: true,
      });
      agent = new FailingAgent(lab);
      agent.fail("start db");
      agent.fail("start cache node2");
      for (const node of lab.nodes) node.start();
    }, 60_000);
    afterAll(() => lab.close());

    function running(): LabNode[] {
      return lab.nodes.filter(({ isRunning }) => isRunning);
    }

    async function rows(resource: string): Promise<ResourceReport[]> {
      const report = await running()[0]?.report();
      return report?.resources.filter((row) => row.resource === resource) ?? [];
    }

    async function runsOn(resource: string): Promise<string[]> {
      return (await rows(resource)).flatMap(({ nodes }) => nodes).sort();
    }

    async function isTriedNext(resource: string): Promise<boolean> {
      return (await rows(resource)).some(({ nextTry }) => nextTry !== undefined);
    }

    test("a replica that one node gave up comes back there, and the others are left alone", async () => {
      await until("cache is tried again", async () => await isTriedNext("cache"), PATIENCE_MS);
      agent.work("start cache node2");
      const everywhere = async () => (await runsOn("cache")).join() === "node1,node2,node3";
      await until("cache runs on every node", everywhere, PATIENCE_MS);
      const runs = agent.runs().filter((run) => run.includes(" cache ") && !run.includes("node2"));
      expect(runs.sort()).toEqual(["start cache node1", "start cache node3"]);
    });

    test("a start that fails everywhere is tried again, also by the next DC", async () => {
      await until("db is tried again", async () => await isTriedNext("db"), PATIENCE_MS);
      const name = (await lab.nodes[0]?.report())?.dc ?? "";
      await lab.node(name).crash();
      const tries = agent.runs().length;
      const isNewDc = async () => {
        const report = await running()[0]?.report();
        return report !== undefined && report.dc !== null && report.dc !== name;
      };
      await until("another node is the DC", isNewDc, PATIENCE_MS);
      await until("db is tried again", async () => await isTriedNext("db"), PATIENCE_MS);
      await until("it fails again", async () => agent.runs().length > tries, PATIENCE_MS);
      agent.work("start db");
      await until("db runs", async () => (await runsOn("db")).length === 1, PATIENCE_MS);
      lab.node(name).start();
      const isBack = async () =>
        (await running()[0]?.report())?.nodes.every((n) => n.state === "online");
      await until("all are back", isBack, PATIENCE_MS);
    });

    test("a stop that fails is tried again, and nothing starts elsewhere before", async () => {
      const [first = ""] = await until("web runs", async () => {
        const nodes = await runsOn("web");
        return nodes.length === 1 && nodes;
      });
      agent.fail("stop web");
      const starts = () => agent.runs().filter((run) => run.startsWith("start web "));
      const before = starts();
      await running()[0]?.paceline("node", "standby", first);
      const failedStops = () => agent.runs().filter((run) => run === `stop web ${first} failed`);
      await until("it was tried twice", async () => failedStops().length >= 2, PATIENCE_MS);
      expect(starts()).toEqual(before);
      agent.work("stop web");
      await until("web starts elsewhere", async () => starts().length > before.length, PATIENCE_MS);
      const last = agent.runs().filter((run) => run.includes(" web "));
      expect(last.slice(-2)).toEqual([`stop web ${first}`, starts().at(-1)]);
      expect(last.at(-1)).not.toBe(`start web ${first}`);
    });
  },
);
