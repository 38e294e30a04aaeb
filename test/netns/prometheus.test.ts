import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { startPrometheus } from "../support/lab-prometheus.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const definition = (monitoring: string) => `cluster: shop
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }
constraints:
  location: [{ resource: vip, node: node1, score: 50 }]
${monitoring}`;

describe.skipIf(lacks(NAMESPACES, "prometheus"))(
  "a real Prometheus that scrapes a real cluster",
  () => {
    let lab: Lab;
    let prometheus: ReturnType<typeof startPrometheus>;

    beforeAll(async () => {
      lab = new Lab({
        nodes: ["node1", "node2", "node3"],
        definition: definition("monitoring: { listen: 0.0.0.0:9770, open: true }\n"),
      });
      for (const node of lab.nodes) node.start();
      await formed(lab.nodes);
      prometheus = startPrometheus(lab);
      await until("the address is there", async () => (await holders()).includes("node1"));
    }, 120_000);
    afterAll(() => lab.close());

    async function holders(): Promise<string> {
      const text = await prometheus.ask("http://10.77.0.2:9770/metrics");
      return text.split("\n").find((line) => line.startsWith("paceline_resource_active{")) ?? "";
    }

    test("a failover raises the alerts about it, and they end", async () => {
      await until("all nodes are scraped", async () => (await prometheus.value("sum(up)")) === "3");
      expect(await prometheus.firing()).toEqual([]);
      const first = lab.node("node1");
      await first.crash();
      const raised = ["PacelineFailover shop", "PacelineNodeDown node1"];
      await until("the failover is told of", async () => {
        const now = (await prometheus.firing()) ?? [];
        return raised.every((each) => now.includes(each));
      });
      await expect
        .poll(() => prometheus.value('paceline_resource_active{resource="vip",node="node1"}'))
        .toBeUndefined();
      await expect
        .poll(() => prometheus.value('max(paceline_incidents_total{kind="failover"})'))
        .toBe("1");
      first.start();
      await until("they end", async () => (await prometheus.firing())?.length === 0, 60_000);
    }, 120_000);

    test("a node that is cut off is not healthy, and says nothing of the others", async () => {
      const third = lab.node("node3");
      lab.setCable(third, false);
      const local = async (path: string): Promise<string> =>
        (await third.exec("curl", "-sm5", `http://127.0.0.1:9770${path}`)).stdout;
      await until("it notices", async () =>
        (await local("/healthz")).startsWith("no quorum: 1 of 3"),
      );
      const metrics = await local("/metrics");
      expect(metrics).toContain('paceline_healthy{cluster="shop"} 0');
      expect(metrics).not.toMatch(/^paceline_(node_state|resource_\w+)\{/m);
      lab.setCable(third, true);
      await until("it is back", async () => (await local("/healthz")) === "ok\n");
    }, 60_000);

    test("another address is taken up with the definition, and none closes it", async () => {
      const node = lab.node("node2");
      await apply(node, "monitoring: { listen: 127.0.0.1:9771 }\n");
      const health = async (port: number): Promise<string> =>
        (await node.exec("curl", "-sm5", `http://127.0.0.1:${port}/healthz`)).stdout;
      await until("it answers there", async () => (await health(9771)) === "ok\n");
      expect(await health(9770)).toBe("");
      await apply(node, "");
      await until("nothing answers", async () => (await health(9771)) === "");
    }, 60_000);

    async function apply(node: LabNode, monitoring: string): Promise<void> {
      const file = join(node.directory, "next.yaml");
      writeFileSync(file, definition(monitoring).replace("KEYFILE", join(lab.directory, "key")));
      const { code, stderr } = await node.paceline("config", "apply", file, "--yes");
      expect({ code, stderr }).toMatchObject({ code: 0 });
    }
  },
);
