import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type {
  ForwardedServer,
  ForwardedService,
  ForwardingTable,
} from "../../src/model/network/forwarding.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP, VIP6 } from "../support/balance-lab.ts";
import { lacks, optional } from "../support/prerequisites.ts";

/** An emulated guest is ten times slower. */
const PATIENCE = { timeout: 600_000 };
const SOON = 100_000;

const BY_IPVS = ["web", "web6"].map((name) => ({ name, by: "ipvs", remarks: [] }));
const CLIENTS: Readonly<Record<string, string>> = { [VIP]: "10.77.0.250", [VIP6]: "fd77::250" };

describe.skipIf(lacks(optional("ipvsadm and a kernel with ip_vs", hasIpvs)))(
  "the kernel's IPVS forwards",
  PATIENCE,
  () => {
    let lab: BalanceLab;
    let first: LabNode;
    let second: LabNode;

    beforeAll(async () => {
      lab = new BalanceLab(2);
      [first, second] = lab.directors as [LabNode, LabNode];
      await lab.ready();
      lab.hold(first);
      lab.startNginx(first);
      await first.exec("ipvsadm", "-A", "-t", "10.0.0.9:80", "-s", "rr");
    }, PATIENCE.timeout);
    afterAll(() => lab?.close());

    /** One service by IPv4, and one by IPv6. */
    function table(
      mode: ForwardedService["mode"],
      weights: readonly number[],
      rest: Partial<ForwardedService> = {},
    ): ForwardingTable {
      const servers = (family: 4 | 6): ForwardedServer[] =>
        weights.map((weight, index) => {
          const server = lab.servers[index]!;
          const near = family === 4 ? `10.77.0.${server.index}` : `fd77::${server.index}`;
          const address = mode === "nat" ? lab.addressOf(server, family) : near;
          return { name: server.name, address, port: 80, weight };
        });
      const common = { protocol: "tcp", port: 80, mode, persistence: null } as const;
      const scheduler = "least-connections";
      return {
        services: [
          { ...common, scheduler, name: "web", address: VIP, servers: servers(4), ...rest },
          { ...common, scheduler, name: "web6", address: VIP6, servers: servers(6), ...rest },
        ],
      };
    }

    /** Who answers four connections, by IPv4 and by IPv6 alike; every server sees the client's own address. */
    async function answering(): Promise<string[]> {
      const names = [VIP, VIP6].map(async (address) => {
        const host = address.includes(":") ? `[${address}]` : address;
        const text = await lab.curl("-H", "Connection: close", `http://${host}/{1,2,3,4}`);
        const lines = text.split("\n").map((line) => line.split(" "));
        expect(lines.map(([, client]) => client)).toEqual(Array(4).fill(CLIENTS[address]));
        return lines.map(([name]) => name!).sort();
      });
      const [four, six] = await Promise.all(names);
      expect(six).toEqual(four);
      return four!;
    }

    async function saved(node: LabNode): Promise<string> {
      return (await node.exec("ipvsadm", "--save", "--numeric")).stdout.trim();
    }

    test("nat: connections are counted, servers drained and taken out, and a daemon follows another", async () => {
      expect(await lab.apply(first, table("nat", [1, 1]))).toEqual(BY_IPVS);
      expect(await answering()).toEqual(["web1", "web1", "web2", "web2"]);
      await lab.apply(first, table("nat", [0, 3]));
      expect(await answering()).toEqual(["web2", "web2", "web2", "web2"]);
      await lab.endForwarder(first);
      expect(await lab.apply(first, table("nat", [1]))).toEqual(BY_IPVS);
      expect(await answering()).toEqual(["web1", "web1", "web1", "web1"]);
    });

    test("the node that holds the address is the server of last resort, by nat at another port, too", async () => {
      const own = (mode: ForwardedService["mode"], port: number): ForwardingTable => ({
        services: table(mode, []).services.map((service) => ({
          ...service,
          port,
          servers: [{ name: "sorry", address: service.address, port: 80, weight: 1 }],
        })),
      });
      const ask = (port: number): Promise<string> =>
        lab.curl(`http://${VIP}:${port}/`, `http://[${VIP6}]:${port}/`);
      const answer = `director1 ${CLIENTS[VIP]}\ndirector1 ${CLIENTS[VIP6]}`;
      for (const [mode, port] of [["nat", 8080] as const, ["tunnel", 80] as const]) {
        expect(await lab.apply(first, own(mode, port))).toEqual(BY_IPVS);
        expect(await ask(port)).toBe(answer);
      }
    });

    test("direct and tunnel: servers answer by themselves", async () => {
      for (const mode of ["direct", "tunnel"] as const) {
        await Promise.all(lab.servers.map((server) => SERVER_SETUPS[mode](server)));
        expect(await lab.apply(first, table(mode, [1, 1]))).toEqual(BY_IPVS);
        expect(await answering()).toEqual(["web1", "web1", "web2", "web2"]);
      }
    });

    /** Downloads that take some seconds, once the first node forwards them. */
    async function downloads(): Promise<{ readonly sizes: Promise<readonly string[]> }> {
      const one = ["-o", "/dev/null", "-w", "%{size_download} ", `http://${VIP}/slow`];
      const before = await connections(first);
      const sizes = Promise.all([1, 2, 3].map(() => lab.curl("-m", "60", ...one, ...one)));
      await until("they run", async () => (await connections(first)) >= before + 3, SOON);
      return { sizes };
    }

    async function connections(node: LabNode): Promise<number> {
      const { stdout } = await node.exec("ipvsadm", "-L", "-n", "-c");
      return stdout.split("\n").filter((line) => line.includes("ESTABLISHED")).length;
    }

    const WHOLE = Array(3).fill("1000000 1000000");

    test("the next node goes on with connections that it was told of", async () => {
      for (const node of lab.directors) await lab.apply(node, table("tunnel", [1, 1]));
      const before = await connections(second);
      const { sizes } = await downloads();
      const isTold = async () => (await connections(second)) >= before + 3;
      await until("the other one knows them", isTold, SOON);
      lab.hold(second);
      expect(await sizes).toEqual(WHOLE);
    });

    test("the next node goes on with connections that it was not told of, by the client's hash", async () => {
      lab.hold(first);
      for (const node of lab.directors) {
        await lab.apply(node, table("tunnel", [1, 1], { scheduler: "random" }));
      }
      await second.exec("ipvsadm", "--stop-daemon", "backup");
      const { sizes } = await downloads();
      lab.hold(second);
      expect(await sizes).toEqual(WHOLE);
    });

    test("what others have there is left alone, and nothing of ours stays", async () => {
      await lab.apply(first, "release");
      expect(await saved(first)).toBe("-A -t 10.0.0.9:80 -s rr");
      expect((await first.exec("ipvsadm", "--list", "--daemon")).stdout.trim()).toBe("");
      const { stdout } = await first.exec(
        "sysctl",
        "-n",
        "net.ipv4.vs.sloppy_tcp",
        "net.ipv4.vs.sync_threshold",
      );
      expect(stdout.trim()).toBe("0\n3\t50");
    });
  },
);

/** As the manual says for servers that answer by themselves. */
const SERVER_SETUPS = {
  direct: async (server: LabNode) =>
    await setUp(server, [
      "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2",
      "ip link set eth0 up",
      `ip addr add fd77::${server.index}/64 dev eth0 nodad`,
      `ip addr add ${VIP}/32 dev lo`,
      `ip addr add ${VIP6}/128 dev lo`,
    ]),
  tunnel: async (server: LabNode) =>
    await setUp(server, [
      `ip addr del ${VIP}/32 dev lo`,
      `ip addr del ${VIP6}/128 dev lo`,
      `ip addr add ${VIP}/32 dev tunl0`,
      `ip addr add ${VIP6}/128 dev ip6tnl0`,
      "ip link set tunl0 up",
      "ip link set ip6tnl0 up",
      // The larger one counts (the kernel's Documentation/networking/ip-sysctl.rst).
      "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.tunl0.rp_filter=2",
    ]),
};

async function setUp(server: LabNode, lines: readonly string[]): Promise<void> {
  const { code, stderr } = await server.exec("sh", "-ec", lines.join("\n"));
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
}

function hasIpvs(): boolean {
  try {
    execFileSync("ipvsadm", ["--list", "--numeric"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}
