import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import type { AvailabilityReport } from "../../src/monitoring/availability.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: lasting
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  work: { agent: dummy }
`;

describe.skipIf(lacks(NAMESPACES))(
  "the timeline of three real daemons",
  { timeout: 150_000 },
  () => {
    let lab: Lab;

    beforeEach(() => {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    });
    afterEach(() => lab.close());

    async function startAll(): Promise<void> {
      for (const node of lab.nodes) node.start();
      const isUp = async (): Promise<boolean> => {
        const { nodes = [], resources = [], transition } = (await lab.nodes[0]!.report()) ?? {};
        const isCalm = transition?.state === "idle" && resources[0]?.pending === null;
        const isFormed = nodes.length === 3 && nodes.every(({ state }) => state === "online");
        return isCalm && isFormed && resources[0]?.role === "Started";
      };
      await until("the resource runs", isUp, 60_000);
    }

    const reportOf = async (node: LabNode): Promise<AvailabilityReport> =>
      JSON.parse((await node.paceline("report", "--json")).stdout) as AvailabilityReport;

    async function startsOn(node: LabNode): Promise<TimelineEntry[]> {
      const timeline = (await node.ask({ method: "timeline", limit: 10_000 })) ?? [];
      return timeline.filter(({ operation }) => operation === "start");
    }

    /** All machines lose their power, and the report has it as a fault of that length. */
    async function powerCut(): Promise<void> {
      await startAll();
      await until("it is told", async () => (await startsOn(lab.nodes[0]!)).length > 0);
      await until("all nodes have stored the start", async () =>
        lab.nodes.every(({ stateDir }) =>
          readFileSync(join(stateDir, "timeline"), "utf8").includes('"operation":"start"'),
        ),
      );
      const cutAt = Date.now();
      await Promise.all(lab.nodes.map((node) => node.crash()));
      const darkAt = Date.now();
      for (const node of lab.nodes) rmSync(node.runDir, { recursive: true, force: true });
      await startAll();
      const node = lab.nodes[1]!;
      await until(
        "all of it is told",
        async () => (await reportOf(node)).resources[0]?.outages === 1,
      );
      const { resources, from } = await reportOf(node);
      expect(from).toBeLessThan(cutAt);
      expect(resources).toMatchObject([{ resource: "work", plannedMs: 0 }]);
      expect(resources[0]!.downMs).toBeLessThan(Date.now() - from!);
      expect(resources[0]!.downMs).toBeGreaterThanOrEqual(
        (await startsOn(node)).find(({ at }) => at > darkAt)!.at - darkAt,
      );
    }

    test("a power cut of all is a fault, a stop of all is none, and all of it outlives a lost disk", async () => {
      await powerCut();
      const starts = (await startsOn(lab.nodes[0]!)).length;
      const before = await reportOf(lab.nodes[0]!);
      await Promise.all(lab.nodes.map((node) => node.stop()));
      rmSync(join(lab.nodes[2]!.stateDir, "timeline"), { force: true });
      await startAll();
      for (const node of lab.nodes) {
        await until("it has one start more", async () => (await startsOn(node)).length > starts);
        const isTold = async () => (await reportOf(node)).resources[0]!.plannedMs > 0;
        await until("the planned stop is told", isTold);
        const { resources, from } = await reportOf(node);
        expect(from).toBe(before.from);
        expect(resources).toMatchObject([{ outages: 1, downMs: before.resources[0]!.downMs }]);
      }
    });
  },
);
