import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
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

/** Where the rules wait for minutes the test waits for a second. */
const QUICK = [
  [/for: \w+/g, "for: 1s"],
  ["< 600", "< 12"],
] as const;

interface Alert {
  readonly state: string;
  readonly labels: Readonly<Record<string, string>>;
}

describe.skipIf(lacks(NAMESPACES, "prometheus"))(
  "a real Prometheus that scrapes a real cluster",
  () => {
    let lab: Lab;

    beforeAll(async () => {
      lab = new Lab({
        nodes: ["node1", "node2", "node3"],
        definition: definition("monitoring: { listen: 0.0.0.0:9770, open: true }\n"),
      });
      for (const node of lab.nodes) node.start();
      await formed(lab.nodes);
      await until("the address is there", async () => (await holders()).includes("node1"));
      startPrometheus();
    }, 120_000);
    afterAll(() => lab.close());

    const ask = async (url: string): Promise<string> =>
      (await run("ip", ["netns", "exec", lab.clientNamespace, "curl", "-fsm5", url])).stdout;

    async function holders(): Promise<string> {
      const text = await ask("http://10.77.0.2:9770/metrics");
      return text.split("\n").find((line) => line.startsWith("paceline_resource_active{")) ?? "";
    }

    function startPrometheus(): void {
      const rules = QUICK.reduce(
        (text, [from, to]) => text.replaceAll(from, to),
        readFileSync(join(ROOT, "etc/monitoring/alerts.yml"), "utf8"),
      );
      writeFileSync(join(lab.directory, "alerts.yml"), rules);
      const targets = lab.nodes.map(({ index }) => `10.77.0.${index}:9770`);
      const config = {
        global: { scrape_interval: "1s", evaluation_interval: "1s" },
        rule_files: ["alerts.yml"],
        scrape_configs: [{ job_name: "paceline", static_configs: [{ targets }] }],
      };
      const file = join(lab.directory, "prometheus.yml");
      writeFileSync(file, JSON.stringify(config));
      lab.spawn(
        lab.clientNamespace,
        "prometheus",
        [
          `--config.file=${file}`,
          `--storage.tsdb.path=${join(lab.directory, "prometheus")}`,
          "--web.listen-address=127.0.0.1:9090",
        ],
        { log: join(lab.directory, "prometheus.log") },
      );
    }

    /** What fires now: `NAME LABEL`. */
    async function firing(): Promise<string[] | undefined> {
      const text = await ask("http://127.0.0.1:9090/api/v1/alerts");
      if (text === "") return undefined;
      const { data } = JSON.parse(text) as { data: { alerts: Alert[] } };
      return data.alerts
        .filter(({ state }) => state === "firing")
        .map(({ labels }) => `${labels["alertname"]} ${labels["node"] ?? labels["cluster"]}`);
    }

    async function value(query: string): Promise<string | undefined> {
      const url = `http://127.0.0.1:9090/api/v1/query?query=${encodeURIComponent(query)}`;
      const text = await ask(url);
      if (text === "") return undefined;
      const { data } = JSON.parse(text) as { data: { result: { value: [number, string] }[] } };
      return data.result[0]?.value[1];
    }

    test("a failover raises the alerts about it, and they end", async () => {
      await until("all nodes are scraped", async () => (await value("sum(up)")) === "3");
      expect(await firing()).toEqual([]);
      const first = lab.node("node1");
      await first.crash();
      const raised = ["PacelineFailover shop", "PacelineNodeDown node1"];
      await until("the failover is told of", async () => {
        const now = (await firing()) ?? [];
        return raised.every((each) => now.includes(each));
      });
      await expect
        .poll(() => value('paceline_resource_active{resource="vip",node="node1"}'))
        .toBeUndefined();
      await expect.poll(() => value('max(paceline_incidents_total{kind="failover"})')).toBe("1");
      first.start();
      await until("they end", async () => (await firing())?.length === 0, 60_000);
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
