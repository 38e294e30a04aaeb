import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { AvailabilityReport } from "../../src/monitoring/availability.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: told
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  work: { agent: dummy }
`;

describe.skipIf(lacks(NAMESPACES))(
  "after the owner of a resource was killed",
  { timeout: 60_000 },
  () => {
    let lab: Lab;
    let node: LabNode;
    let killed: LabNode;

    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
      for (const each of lab.nodes) each.start();
      let owner: LabNode | undefined;
      await until("the resource runs", async () => {
        const report = await lab.nodes[0]!.report();
        const [row] = report?.resources ?? [];
        owner = lab.nodes.find(({ name }) => row?.role === "Started" && row.nodes.includes(name));
        const isCalm = report?.transition.state === "idle" && row?.pending === null;
        // Its node has been heard since the start: else it seems to have died before.
        const hasRun = report !== undefined && report.at - (row?.since ?? report.at) > 1_000;
        return isCalm && hasRun && report.nodes.every(({ state }) => state === "online");
      });
      node = lab.nodes.find((each) => each !== owner)!;
      killed = owner!;
      await killed.kill();
    }, 60_000);
    afterAll(() => lab.close());

    const told = async (): Promise<AvailabilityReport> =>
      JSON.parse((await node.paceline("report", "--json")).stdout) as AvailabilityReport;

    test("the report has the failover and the time down", async () => {
      await until("the failover is over", async () => (await told()).meanRecoveryMs !== null);
      const { resources, failovers, incidents } = await told();
      expect(failovers).toBe(1);
      expect(resources).toMatchObject([{ resource: "work", outages: 1 }]);
      expect(resources[0]?.downMs).toBeGreaterThan(0);
      expect(resources[0]?.downMs).toBeLessThanOrEqual(incidents[0]?.tookMs ?? 0);
    });

    test("the start that was measured counts for the next one", async () => {
      const failover = (await node.report())?.resources[0]?.failover;
      const start = failover?.nodeLost.parts.find(({ part }) => part === "start");
      expect(start).toMatchObject({ isMeasured: true });
    });

    test("a bundle from a node that is left names the one whose log is missing", async () => {
      const file = join(node.directory, `told-${Date.now()}.tar.gz`);
      const { code, stdout } = await node.paceline("report", "--bundle", file);
      expect(code).toBe(0);
      expect(stdout.split("\n").at(-2)).toMatch(new RegExp(`the same command on ${killed.name}$`));
      const history = execFileSync("tar", ["-xzOf", file, `paceline-${node.name}/history.txt`]);
      expect(history.toString()).toContain("work started on");
    });
  },
);
