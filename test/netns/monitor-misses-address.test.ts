import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";

/** The monitor runs so often that it mostly misses a removed address before the node has noticed. */
const definition = `cluster: one
nodes: { node1: 10.77.0.1 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 }, operations: { monitor: { interval: 10ms } } }
`;

test.skipIf(lacks(NAMESPACES))(
  "a monitor misses an address that somebody removed: it is restored, and nothing has failed",
  { timeout: 60_000 },
  async () => {
    const lab = new Lab({ nodes: ["node1"], definition });
    onTestFinished(() => lab.close());
    const node = lab.node("node1");
    node.start();
    await until("the address is up, and nothing is left to do", async () => {
      const isUp = await node.hasAddress(VIP);
      return isUp && (await node.report())?.transition.state === "idle";
    });

    const missed = await until("a monitor has missed it", async () => {
      await node.exec("ip", "address", "del", `${VIP}/24`, "dev", "eth0");
      await until("it is back", () => node.hasAddress(VIP));
      return node.logEntries().find(({ intervalMs, rc }) => intervalMs === 10 && rc === 7);
    });
    expect(missed.message).toBe("monitor of vip is repeated before its result counts: not running");
    expect((await node.report())?.failures).toEqual([]);
  },
);
