import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Every node has an address, the DC as well: else it would transfer its role to one that has none. */
const DEFINITION = `cluster: orders
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 200ms }
resources:
  vip1: { agent: vip, params: { ip: 10.77.0.101/24 }, prefer: [node1] }
  vip2: { agent: vip, params: { ip: 10.77.0.102/24 }, prefer: [node2] }
  vip3: { agent: vip, params: { ip: 10.77.0.103/24 }, prefer: [node3] }
`;

describe.skipIf(lacks(NAMESPACES))("standing orders of real daemons", { timeout: 120_000 }, () => {
  let lab: Lab;

  beforeEach(() => {
    lab = new Lab({
      nodes: ["node1", "node2", "node3"],
      definition: DEFINITION,
      logLevel: "debug",
    });
    for (const node of lab.nodes) node.start();
  });
  afterEach(() => lab.close());

  /** The report, once somebody holds orders for the loss of the DC, given after the last change. */
  async function heldOrders(): Promise<StatusReport | false> {
    const report = await lab.nodes[0]?.report();
    if (typeof report?.dc !== "string" || report.transition.state !== "idle") return false;
    const entries = lab.nodes.flatMap((node) => node.logEntries());
    const lastOf = (events: readonly string[], part = "") => {
      const found = entries.filter((each) => events.includes(each.event));
      const times = found.filter(({ message }) => message.includes(part)).map(({ time }) => time);
      return times.sort().at(-1) ?? "";
    };
    const heldAt = lastOf(["standing-orders-held"], `if ${report.dc} is lost`);
    return heldAt > lastOf(["coordinator", "settled", "dc-transfer"]) && report;
  }

  test("the DC dies: its successor has started what ran there, and the timeline says why", async () => {
    await formed(lab.nodes);
    const before = await until("the others hold orders for the loss of the DC", heldOrders, 60_000);
    const dc = lab.nodes.find(({ name }) => name === before.dc) as LabNode;
    const resource = before.resources.find(({ nodes }) => nodes.includes(dc.name))?.id;
    await dc.crash();
    await formed(lab.nodes.filter((node) => node !== dc));
    const survivor = lab.nodes.find((node) => node !== dc) as LabNode;
    const after = await until(
      "another node serves",
      async () => {
        const report = await survivor.report();
        const row = report?.resources.find(({ id }) => id === resource);
        return report?.transition.state === "idle" && row?.role === "Started" && row;
      },
      30_000,
    );
    const [node] = after.nodes;
    expect(node).not.toBe(dc.name);
    await expect
      .poll(async () => (await survivor.paceline("history")).stdout)
      .toContain(`${node} starts ${resource} by its standing order for the loss of ${dc.name}`);
    const explained = await survivor.paceline("explain", resource ?? "");
    expect(explained.stdout).toContain(`by the standing order for the loss of ${dc.name}`);
  });
});
