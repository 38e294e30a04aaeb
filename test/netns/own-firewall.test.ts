import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const DEFINITION = `cluster: walled
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 } }
`;

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER))(
  "a host whose own firewall refuses what it sends takes over nothing, and status names the port and the mend",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const [node1, node2] = lab.nodes;
    const rules = [
      "add table ip wall",
      "add chain ip wall out { type filter hook output priority 0; }",
      "add rule ip wall out udp dport 7700 drop",
    ];
    for (const rule of rules) expect(await node1!.exec("nft", rule)).toMatchObject({ code: 0 });
    for (const node of lab.nodes) node.start();
    const found = () =>
      node1!
        .report()
        .then((report) => report?.warnings.find(({ code }) => code === "LINK_UNUSABLE"));
    const warning = await until("status tells of it", found);
    expect(warning.message).toContain(
      "a firewall of this host refuses what it sends on UDP port 7700",
    );
    expect(warning.hint).toContain("firewall-cmd --add-port=");
    // By the default for two nodes with addresses only, each that is alone has them.
    await until("the other one, which hears nobody, has the address", () => node2!.hasAddress(VIP));
    await until("node1 has decided what to do alone", async () => {
      const report = await node1!.report();
      return report?.resources.some(({ whyStopped }) => whyStopped?.code === "NO_QUORUM");
    });
    expect(await node1!.hasAddress(VIP)).toBe(false);
    expect(await node1!.exec("nft", "delete table ip wall")).toMatchObject({ code: 0 });
    await until("all is well", async () => {
      const report = await node1!.report();
      return (
        report?.nodes.every(({ state }) => state === "online") && (await found()) === undefined
      );
    });
  },
);
