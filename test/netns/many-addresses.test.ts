import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const COUNT = 300;
const ADDRESSES = Array.from({ length: COUNT }, (_, i) => `10.77.${1 + (i >> 7)}.${(i & 127) + 1}`);
const DEFINITION = `cluster: edge
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
resources:
  all:
    agent: vip
    params:
      ip: [${ADDRESSES.map((each) => `${each}/16`).join(", ")}, "fd77::100/64"]
      nic: eth0
      routes: [default via 10.77.0.250 table 77]
      rules: [from 10.77.1.1 table 77]
  router: { agent: vip, params: { ip: "fe80::1/64", nic: eth0 } }
`;

let lab: Lab | undefined;
afterEach(() => lab?.close());

/** How many of the addresses of `all` a node has, its route and its rule. */
async function held({ namespace }: LabNode): Promise<readonly number[]> {
  const show = async (...words: string[]) => (await run("ip", ["-n", namespace, ...words])).stdout;
  const addresses = await show("-o", "address", "show", "dev", "eth0");
  const found = [...addresses.matchAll(/ inet6? (10\.77\.[1-9]\d*\.\d+\/16|fd77::100\/64) /g)];
  const routes = await show("route", "show", "table", "all");
  const rules = await show("rule");
  return [
    found.length,
    /default via .* table 77/.test(routes) ? 1 : 0,
    rules.includes("77") ? 1 : 0,
  ];
}

describe.skipIf(lacks(NAMESPACES))("a resource with many addresses", { timeout: 150_000 }, () => {
  test("moves as one, with its route and its rule, and leaves others alone", async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const nodes = lab.nodes;
    for (const node of nodes) node.start();
    await formed(lab.nodes);
    const whole = [COUNT + 1, 1, 1];
    const holder = async () => {
      for (const node of nodes) if ((await held(node)).join() === whole.join()) return node;
      return undefined;
    };
    const first = await until("one node has all", holder, 60_000);
    const second = nodes.find((node) => node !== first)!;
    expect(await held(second)).toEqual([0, 0, 0]);
    const moved = await second.paceline("resource", "migrate", "all", second.name, "--wait");
    expect(moved.code).toBe(0);
    expect([await held(first), await held(second)]).toEqual([[0, 0, 0], whole]);
    const routers = await Promise.all(nodes.map((node) => node.hasAddress("fe80::1")));
    expect(routers.filter(Boolean)).toHaveLength(1);
  });
});
