import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";

describe.skipIf(lacks(NAMESPACES))("real daemons that leave", { timeout: 120_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  async function start(definition: string): Promise<LabNode[]> {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    await until("all are there, and nothing is left to do", async () => {
      const reports = await Promise.all(lab.nodes.map((node) => node.report()));
      return reports.every(
        (report) =>
          report?.transition.state === "idle" &&
          report.nodes.every(({ state }) => state === "online") &&
          report.resources.every(({ role }) => role === "Started"),
      );
    });
    return [...lab.nodes];
  }

  async function holders(): Promise<string[]> {
    const held = await Promise.all(lab.nodes.map((node) => node.hasAddress(VIP)));
    return lab.nodes.filter((_, i) => held[i]).map(({ name }) => name);
  }

  test("in maintenance: what runs on goes on nowhere else, and starts by itself once its node has booted", async () => {
    const [first, second] = (await start(`cluster: m
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 } }
  app: { agent: dummy }
  web: { group: [vip, app] }
constraints: { location: [ { resource: web, node: node2, score: 50 } ] }
`)) as [LabNode, LabNode, LabNode];
    expect(await holders()).toEqual(["node2"]);
    await second.paceline("node", "maintenance", "node2", "--wait");
    await second.stop();
    const [said] = second.logEntries().filter(({ event }) => event === "left-active");
    expect(said?.message).toMatch(/^unmanaged resources stay active here: (vip, app|app, vip);/);
    const told = await until("the others say so", async () => {
      const { stdout } = await first.paceline("status");
      return stdout.includes("left, and still runs") ? stdout : undefined;
    });
    expect(told).toMatch(
      /! node2 left and still runs app, vip, .*\n +→ .*paceline fence confirm node2/,
    );
    expect((await first.paceline("explain", "vip")).stdout).toContain(
      "node2 left and still runs it",
    );
    // The maintenance ends meanwhile: nothing changes.
    await first.paceline("node", "ready", "node2");
    await until("nothing is left to do", async () => {
      const report = await first.report();
      return report?.transition.state === "idle" && report.overrides.length === 0;
    });
    expect(await holders()).toEqual(["node2"]);
    await second.crash();
    expect(await holders()).toEqual([]);
    second.start();
    await until("one of them has it", async () => (await holders()).length === 1);

    // The same where the resource is left alone rather than the node.
    const [name = ""] = await holders();
    const [other] = lab.nodes.filter((node) => node.name !== name) as [LabNode];
    await other.paceline("resource", "unmanage", "web", "--wait");
    await lab.node(name).stop();
    await other.paceline("resource", "manage", "web");
    await until("nothing is left to do", async () => {
      const report = await other.report();
      const row = report?.nodes.find((each) => each.name === name);
      return row?.state === "offline" && report?.transition.state === "idle";
    });
    expect(await holders()).toEqual([name]);
    expect((await other.paceline("status", "--check")).stdout).toContain("left and still runs");
    lab.node(name).start();
    await until(
      "all is well again",
      async () => (await other.paceline("wait", "5s", "--check")).code === 0,
    );
    expect(await holders()).toEqual([name]);
  });

  test("a witness has nothing to move away, and goes at once", async () => {
    const [first, , witness] = (await start(`cluster: t
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: { addresses: [10.77.0.3], role: witness } }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 } }
`)) as [LabNode, LabNode, LabNode];
    witness.signal("SIGTERM");
    // A leave that waited for resources would last 120 s.
    await until("it has ended", async () => !witness.isRunning);
    await until("its leave is seen", async () => {
      const row = (await first.report())?.nodes.find(({ name }) => name === witness.name);
      return row?.state === "offline" && row.detail === "left cleanly";
    });
  });
});
