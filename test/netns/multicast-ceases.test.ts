import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { forgetGroup } from "../support/lab-switch.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const NODES = ["node1", "node2", "node3"];
const DEFINITION = `cluster: quiet
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 } }
`;

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER))(
  "a switch forgets the multicast group: status says so, and the leave of an idle node moves nothing",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({ nodes: NODES, definition: DEFINITION });
    const { nodes } = lab;
    for (const node of nodes) node.start();
    await formed(lab.nodes);
    const holder = await until("the address is up", async () => {
      for (const node of nodes) if (await node.hasAddress(VIP)) return node;
      return undefined;
    });
    const [idle, other] = nodes.filter((node) => node !== holder);

    forgetGroup(lab, "239.255.77.1");
    await until("status names the cause", async () => {
      const report = await holder.report();
      return report?.warnings.some(({ code }) => code === "MULTICAST_MISSED");
    });
    const since = holder.logEntries().length;
    await idle?.stop();
    const left = await until("the others know that it has left", async () => {
      const report = await other?.report();
      return report?.nodes.find(({ name }) => name === idle?.name)?.why;
    });
    expect(left.code).toBe("LEFT");
    expect((await holder.report())?.quorum.quorate).toBe(true);
    expect(await holder.hasAddress(VIP)).toBe(true);
    const agentRuns = holder
      .logEntries()
      .slice(since)
      .map(({ event }) => event);
    expect(agentRuns).not.toContain("stopping-everything");
    idle?.start();
    await until("it joins again, though no multicast passes", async () => {
      const report = await holder.report();
      return report?.nodes.every(({ state }) => state === "online");
    });
    expect(await holder.hasAddress(VIP)).toBe(true);
  },
);
