import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { Prober, startEchoes } from "../support/prober.ts";
import { rollingReboot } from "../support/rolling-reboot.ts";

const VIP = "10.77.0.100";
const PORT = 7007;

const DEFINITION = `cluster: empty
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
  work: { agent: dummy }
constraints:
  colocation: [ { resource: work, with: vip } ]
`;

describe.skipIf(lacks(NAMESPACES))(
  "a node is emptied, a client looks on",
  { timeout: 120_000 },
  () => {
    let lab: Lab;
    afterEach(() => lab.close());

    /** A cluster with a client; the owner of the address, and a node that is not. */
    async function start(): Promise<{ owner: LabNode; other: LabNode; prober: Prober }> {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
      for (const node of lab.nodes) node.start();
      await until("both resources run", async () => {
        const reports = await Promise.all(lab.nodes.map((node) => node.report()));
        return reports.every(
          (report) =>
            report?.transition.state === "idle" &&
            report.nodes.every(({ state }) => state === "online") &&
            report.resources.every(({ role }) => role === "Started"),
        );
      });
      await startEchoes(lab, VIP, PORT);
      const prober = new Prober(lab, VIP, PORT);
      const name = await until("the client is answered", async () => prober.current);
      const owner = lab.node(name);
      return { owner, other: lab.nodes.find((node) => node !== owner) as LabNode, prober };
    }

    async function placesSeenBy(node: LabNode): Promise<string[]> {
      const report = await node.report();
      return report?.resources.flatMap(({ nodes }) => nodes) ?? [];
    }

    test("paceline node drain: it returns when nothing is left, and the node stays a member", async () => {
      const { owner, other, prober } = await start();
      const { code, stderr } = await other.paceline("node", "drain", owner.name);
      expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
      expect(await placesSeenBy(other)).not.toContain(owner.name);
      expect(await owner.hasAddress(VIP)).toBe(false);
      await until("another node answers the client", async () => prober.current !== owner.name);
      const row = (await other.report())?.nodes.find(({ name }) => name === owner.name);
      expect(row?.state).toBe("standby");
      prober.stop();
    });

    test("the manual's rolling reboot waits for each node, however slowly it boots", async () => {
      const { other, prober } = await start();
      const rebooted: string[] = [];
      await rollingReboot(lab, other, async (node) => {
        const rest = lab.nodes.filter((each) => each !== node);
        for (const each of rest) expect((await each.report())?.quorum.votes).toBe(3);
        expect(await Promise.all(rest.map((each) => each.hasAddress(VIP)))).toContain(true);
        rebooted.push(node.name);
      });
      expect(rebooted).toHaveLength(2);
      for (const each of lab.nodes) expect((await each.report())?.quorum.votes).toBe(3);
      prober.stop();
    });

    test("systemctl stop: what ran there is answered elsewhere before the daemon has ended", async () => {
      const { owner, other, prober } = await start();
      await owner.stop();
      expect(await owner.hasAddress(VIP)).toBe(false);
      const places = await placesSeenBy(other);
      expect(places).toHaveLength(2);
      expect(places).not.toContain(owner.name);
      await until("another node answers the client", async () => prober.current !== owner.name);
      const report = await until("its goodbye has come", async () => {
        const seen = await other.report();
        return seen?.nodes.find(({ name }) => name === owner.name)?.state === "offline" && seen;
      });
      const row = report.nodes.find(({ name }) => name === owner.name);
      expect(row?.detail).toBe("left cleanly");
      prober.stop();
    });
  },
);
