import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const definition = `cluster: shop
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }
`;

describe.skipIf(lacks(NAMESPACES))("a support bundle of a real cluster", () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
    for (const node of lab.nodes) node.start();
    await until("all is well", async () => {
      return (await lab.node("node2").paceline("wait", "5s", "--check")).code === 0;
    });
  }, 120_000);
  afterAll(() => lab?.close());

  test("has the logs of all nodes, of before a crash as well, and names who does not answer", async () => {
    const [one, two, three] = ["node1", "node2", "node3"].map((name) => lab.node(name));
    await three!.kill();
    three!.start();
    await formed(lab.nodes);
    lab.setCable(one!, false);
    await formed([two!, three!]);
    const file = join(lab.directory, "shop.tar.gz");
    const { code, stdout, stderr } = await two!.paceline("report", "--bundle", file);
    expect(code).toBe(0);
    expect(stderr).toBe("missing: log of node1: node1 can't be reached from node2\n");
    expect(stdout).toContain("to collect the missing logs, run the same command on node1\n");
    const unpacked = async (name: string) =>
      (await run("tar", ["-xzOf", file, `paceline-node2/${name}`])).stdout;
    expect(await unpacked("missing.txt")).toContain("log of node1: ");
    const log = await unpacked("log.txt");
    expect(log.match(/ node3: pacelined \S+ runs as node3/g)).toHaveLength(2);
    expect(log).toMatch(/ node2: pacelined \S+ runs as node2/);
    const times = [...log.matchAll(/^(\d{4}-\S+Z) /gm)].map(([, time]) => time);
    expect(times).toEqual([...times].sort());
  }, 90_000);
});
