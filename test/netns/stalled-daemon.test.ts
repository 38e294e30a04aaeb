import { readFileSync } from "node:fs";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const INTERVAL_MS = 1_000;
const DEFINITION = `cluster: stalls
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: ${INTERVAL_MS}ms }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24 }, prefer: [node1] }
`;

/** With the rest of an interval before it, too long for a node whose cable is out, and less than VRRP's three. */
const STALL_MS = 2.2 * INTERVAL_MS;

let lab: Lab;

afterEach(() => lab.close());

async function started() {
  lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
  const [holder, other] = [lab.nodes[0]!, lab.nodes[1]!];
  for (const node of lab.nodes) node.start();
  await formed(lab.nodes);
  await until("node1 serves", () => holder.hasAddress(VIP));
  const told = (...events: string[]) =>
    other.logEntries().flatMap(({ event }) => (events.includes(event) ? event : []));
  return { holder, other, told };
}

function isHangWatch(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("hang-watch");
  } catch {
    return false;
  }
}

describe.skipIf(lacks(NAMESPACES, BRIDGE_FILTER))(
  "a daemon that stands still",
  { timeout: 120_000 },
  () => {
    test("keeps its address for as long as under VRRP", async () => {
      const { holder, other, told } = await started();
      // It ends a daemon that stands still by a signal; here the signal stands for a stall of any kind.
      const watch = await until("the hang-watch runs", async () =>
        pidsIn(holder.namespace).find(isHangWatch),
      );
      process.kill(watch, "SIGKILL");
      holder.signal("SIGSTOP");
      setTimeout(() => holder.signal("SIGCONT"), STALL_MS);
      await until("it is judged", async () => told("peer-stalled", "member-lost").length > 0);
      expect(told("peer-stalled", "member-lost")).toEqual(["peer-stalled"]);
      expect([await holder.hasAddress(VIP), await other.hasAddress(VIP)]).toEqual([true, false]);
    });

    test("or whose port a firewall drops is given up in the end, and the log says that its host answers", async () => {
      const { other, told } = await started();
      const rules = "chain in { type filter hook input priority 0; udp dport 7700 drop; }";
      expect(await other.exec("nft", `table ip wall { ${rules}; }`)).toMatchObject({ code: 0 });
      await until("it is lost", async () => told("member-lost").length > 0);
      expect(told("member-lost", "host-answers")).toEqual(["host-answers", "member-lost"]);
    });

    test("a firewall of this host that rejects the host probe is no answer of the other", async () => {
      const { holder, other, told } = await started();
      const rules = "chain out { type filter hook output priority 0; udp dport 33434 reject; }";
      expect(await other.exec("nft", `table ip wall { ${rules}; }`)).toMatchObject({ code: 0 });
      lab.setCable(holder, false);
      await until("it is lost", async () => told("member-lost").length > 0);
      expect(told("member-lost", "host-answers")).toEqual(["member-lost"]);
    });
  },
);
