import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { exampleLab, exampleText, PATIENCE } from "../support/example-cluster.ts";
import { formed } from "../support/formed-cluster.ts";
import { apart, setCuts } from "../support/lab-switch.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

/** The stop of `stuck` hangs, which keeps `web` running on a node that has lost quorum. */
const DEFINITION = `cluster: probed
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, grace-period: 3s }
monitoring: { listen: 0.0.0.0:9770, open: true }
resources:
  db: { agent: stateful }
  db-set: { clone: db, meta: { promotable: true } }
  web: { agent: dummy }
  stuck: { agent: dummy, params: { hang: stop }, operations: { stop: { timeout: 10min } } }
  site: { group: [web, stuck] }
constraints:
  location:
    - { resource: site, rule: "#uname ne node1", score: -INFINITY }
    - { resource: db-set, role: Promoted, node: node1, score: 2000 }
    - { resource: db-set, role: Promoted, node: node2, score: 1000 }
`;

async function probe(node: LabNode, path: string): Promise<string> {
  const url = `http://127.0.0.1:9770/healthz/${path}`;
  return (await node.exec("curl", "-sm10", "-w", "%{http_code}", url)).stdout;
}

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "haproxy", "curl"))(
  "HAProxy sends clients to the primary and to the replicas that follow, also in a split",
  { timeout: 240_000 },
  async () => {
    const { lab, node1, node2 } = exampleLab(DEFINITION);
    const node3 = lab.node("node3");
    const haproxy = (namespace: string, text: string) => {
      const file = join(lab.directory, `${namespace}.cfg`);
      writeFileSync(file, `global\n maxconn 100\n${text}`);
      lab.spawn(namespace, "haproxy", ["-f", file]);
    };
    for (const node of lab.nodes) {
      const answer = `http-request return content-type text/plain string "${node.name} "`;
      haproxy(node.namespace, `frontend db\n mode http\n bind :5432\n ${answer}\n`);
      node.start();
    }
    haproxy(lab.clientNamespace, exampleText("haproxy.cfg").replace("fall 3", "fall 1"));
    const servers = async (port: number) => {
      const curl = ["curl", "-sm5", "-H", "Connection: close", `http://127.0.0.1:${port}/[1-6]`];
      const { stdout } = await run("ip", ["netns", "exec", lab.clientNamespace, ...curl]);
      return [...new Set(stdout.match(/node\d/g))].sort().join(" ");
    };
    const reaches = (primary: string, replicas: string) =>
      expect
        .poll(() => Promise.all([servers(5000), servers(5001)]), PATIENCE)
        .toEqual([primary, replicas]);
    const answers = (node: LabNode, path: string, text: string) =>
      expect.poll(() => probe(node, path), PATIENCE).toBe(text);

    await formed(lab.nodes);
    await reaches("node1", "node2 node3");
    for (const path of ["db-set", "site", "w%65b?x=1"]) await answers(node1, path, "ok\n200");
    const asPool = ["-sm10", "-X", "OPTIONS", "-H", "Host: pool.example"];
    const url = "http://127.0.0.1:9770/healthz/web";
    expect((await node1.exec("curl", ...asPool, url)).stdout).toBe("ok\n");
    await answers(node2, "web", "web on node2: not running\n503");
    await answers(node1, "web/replica", "web on node1: not a promotable resource\n503");
    for (const path of ["other", "db/primary", "%zz", ""])
      expect(await probe(node1, path)).toMatch(/^no such resource.*\n404$/);

    const name = "paceline-replication-db";
    const set = { method: "attribute", action: "set", scope: "transient", name } as const;
    await node3.ask({ ...set, value: "state=disconnected" });
    await reaches("node1", "node2");
    await node3.ask({ ...set, value: "state=following" });

    setCuts(lab, apart([[node1], [node2, node3]]));
    await reaches("node2", "node3");
    await answers(node1, "web", "web on node1: no quorum\n503");
  },
);
