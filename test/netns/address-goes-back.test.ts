import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const WAIT_MS = 15_000;
const DEFINITION = `cluster: edge
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 }, prefer: [node1, node2], failback: after ${WAIT_MS}ms }
`;

let lab: Lab | undefined;
afterEach(() => lab?.close());

describe.skipIf(lacks(NAMESPACES))("an address with preferred nodes", { timeout: 150_000 }, () => {
  test("goes back to the first one after the time that status shows, and not before", async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    const [first, second] = [lab.node("node1"), lab.node("node2")];
    first.start();
    await until("node1 has the address", () => first.hasAddress(VIP), 60_000);
    second.start();
    await formed(lab.nodes);
    await first.stop();
    await until("node2 has the address", () => second.hasAddress(VIP));
    first.start();
    const shown = await until("status shows when it goes back", async () => {
      const { stdout } = await second.paceline("status");
      return /goes back to node1 in .+/.exec(stdout)?.[0];
    });
    expect(shown).toMatch(/ in \d+(\.\d)? s$/);
    const { failback } = (await second.report())!.resources[0]!;
    expect(failback?.node).toBe("node1");
    await until("node1 has the address again", () => first.hasAddress(VIP), 60_000);
    expect(Date.now()).toBeGreaterThanOrEqual(failback!.at);
    expect(await second.hasAddress(VIP)).toBe(false);
  });
});
