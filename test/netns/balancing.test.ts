import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { ForwardedService, ForwardingTable } from "../../src/model/forwarding.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { ip, pidsIn, run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP, VIP6 } from "../support/balance-lab.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";
import { Prober } from "../support/prober.ts";

let lab: BalanceLab | undefined;

afterEach(() => lab?.close());

function service(
  balance: BalanceLab,
  weights: readonly number[],
  rest: Partial<ForwardedService> = {},
): ForwardedService {
  const family = rest.address?.includes(":") ? 6 : 4;
  const servers = balance.servers.map((server, index) => ({
    name: server.name,
    address: balance.addressOf(server, family),
    port: 80,
    weight: weights[index] ?? -1,
  }));
  return {
    name: "web",
    protocol: "tcp",
    address: VIP,
    port: 80,
    mode: "nat",
    scheduler: "random",
    persistence: null,
    ...rest,
    servers: servers.filter(({ weight }) => weight >= 0),
  };
}

function web(...args: Parameters<typeof service>): ForwardingTable {
  return { services: [service(...args)] };
}

async function setting(node: LabNode, name: string): Promise<string> {
  return (await node.exec("sysctl", "-n", name)).stdout.trim();
}

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "connections are spread by weight, drained without a failure, ended with their server, and outlive the director",
  { timeout: 120_000 },
  async () => {
    lab = new BalanceLab(3);
    const [first, second] = lab.directors as [LabNode, LabNode];
    await lab.ready();
    const all = web(lab, [1, 1, 2]);
    for (const director of lab.directors) {
      expect(await lab.apply(director, all)).toEqual([
        { name: "web", by: "nftables", remarks: [] },
      ]);
    }
    lab.hold(first);
    const fresh = await lab.startClient("new", 100);
    const kept = await lab.startClient("kept", 20);
    await sleep(3_000);
    const spread = await fresh.ask();
    expect(spread.failed).toEqual({});
    expect(spread.servers["web3"]! / spread.requests).toBeGreaterThan(0.35);
    expect(spread.servers["web1"]! / spread.requests).toBeGreaterThan(0.12);
    await kept.ask();

    // Drained: what it has goes on, and nobody new comes.
    await lab.apply(first, web(lab, [1, 1, 0]));
    await sleep(100);
    await fresh.ask();
    await sleep(1_500);
    expect(Object.keys((await fresh.ask()).servers).sort()).toEqual(["web1", "web2"]);
    const drained = await kept.ask();
    expect(drained.failed).toEqual({});
    expect(drained.servers["web3"]).toBeGreaterThan(0);

    // The other director takes over, and knows of no connection; a download goes on, too.
    await lab.apply(first, all);
    const download = lab.curl("-o", "/dev/null", "-w", "%{size_download}", `http://${VIP}/slow`);
    await sleep(1_000);
    await kept.ask();
    lab.hold(second);
    await sleep(1_500);
    expect(await kept.ask()).toMatchObject({ failed: {} });
    expect(await fresh.ask()).toMatchObject({ failed: {} });
    expect(await download).toBe("1000000");

    // Gone: who was there is told at once, and served by another one.
    await lab.apply(second, web(lab, [1, 1]));
    await sleep(1_000);
    const ended = await kept.ask();
    expect(Object.keys(ended.failed)).toEqual(["ECONNRESET"]);
    await sleep(500);
    expect(await kept.ask()).toMatchObject({ failed: {} });
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "the rules come back when all are flushed, stay while the daemon restarts, and leave nothing behind",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(1);
    const [first] = lab.directors as [LabNode];
    await lab.ready();
    lab.hold(first);
    const before = (await first.exec("nft", "list", "ruleset")).stdout;
    expect(await setting(first, "net.ipv4.ip_forward")).toBe("0");
    await first.exec("nft", "add table inet other");
    const six = service(lab, [1], { name: "web6", address: VIP6, mode: "masquerade" });
    const table = { services: [service(lab, [1]), six] };
    await lab.apply(first, table);
    expect(await lab.curl(`http://${VIP}/`)).toBe("web1 10.77.0.250");
    expect(await lab.curl(`http://[${VIP6}]/`)).toMatch(/^web1 fd78::(1|254)$/);
    expect(await setting(first, "net.ipv4.ip_forward")).toBe("1");

    await first.exec("nft", "flush ruleset");
    await until("the rules are back", async () => {
      return (await first.exec("nft", "list table inet paceline")).code === 0;
    });
    expect(await lab.curl(`http://${VIP}/`)).toMatch(/^web1 /);

    await lab.endForwarder(first);
    expect(await lab.curl(`http://${VIP}/`)).toMatch(/^web1 /);
    await first.exec("nft", "add table inet other");
    await lab.apply(first, table);
    await lab.apply(first, "release");
    expect(await setting(first, "net.ipv4.ip_forward")).toBe("0");
    expect((await first.exec("nft", "list", "ruleset")).stdout.trim()).toBe(
      `${before}table inet other {\n}`,
    );
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "before any check a dead server costs a few connections, and the director itself can serve last",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    const [first] = lab.directors as [LabNode];
    const [web1] = lab.servers as [LabNode];
    await lab.ready();
    lab.hold(first);
    await lab.apply(first, web(lab, [1, 1], { mode: "masquerade" }));
    const fresh = await lab.startClient("new", 100);
    await sleep(1_000);
    expect((await fresh.ask()).failed).toEqual({});
    for (const pid of pidsIn(web1.namespace)) process.kill(pid, "SIGKILL");
    await sleep(1_500);
    const lost = await fresh.ask();
    const failed = Object.values(lost.failed).reduce((sum, each) => sum + each, 0);
    console.log(`a server killed, unchecked: ${failed} of ${lost.requests} requests failed`);
    expect(failed).toBeGreaterThan(0);
    expect(failed).toBeLessThan(lost.requests / 10);
    // Back, it is found within seconds.
    lab.startNginx(web1);
    await sleep(3_000);
    await fresh.ask();
    await sleep(1_000);
    const both = await fresh.ask();
    expect(both).toMatchObject({ failed: {}, servers: { web1: expect.any(Number) } });

    lab.startNginx(first);
    const own = { name: "sorry", address: VIP, port: 80, weight: 1 };
    await lab.apply(first, { services: [{ ...service(lab, []), servers: [own] }] });
    const answer = await until("the director serves", async () => {
      const text = await lab?.curl(`http://${VIP}/`);
      return text?.startsWith("director1 ") === true ? text : undefined;
    });
    expect(answer).toBe("director1 10.77.0.250");
  },
);

/** Servers in the clients' network, where the service's address is, too. */
function nearServers({ servers }: BalanceLab): ForwardedService["servers"] {
  for (const { namespace } of servers) ip("-n", namespace, "link", "set", "eth0", "up");
  return servers.map(({ name, index }) => ({
    name,
    address: `10.77.0.${index}`,
    port: 80,
    weight: 1,
  }));
}

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "masqueraded connections go on with another director, and again with the first",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    await lab.ready();
    const servers = nearServers(lab);
    const table = { services: [{ ...service(lab, []), mode: "masquerade" as const, servers }] };
    for (const director of lab.directors) await lab.apply(director, table);
    lab.hold(lab.directors[0]!);
    expect(await lab.curl(`http://${VIP}/`)).toMatch(new RegExp(`^web[12] ${VIP}$`));
    const kept = await lab.startClient("kept", 20);
    for (const director of [...lab.directors].reverse()) {
      lab.hold(director);
      await sleep(1_500);
      const count = await kept.ask();
      expect(count.failed).toEqual({});
      expect(count.requests).toBeGreaterThan(100);
    }
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx", "/usr/sbin/conntrack"))(
  "a client that keeps sending UDP gets another server when its own is gone",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    const [first] = lab.directors as [LabNode];
    const servers = lab.servers.map((server) => ({
      name: server.name,
      address: lab!.addressOf(server),
      port: 5005,
      weight: 1,
    }));
    for (const { name, address, port } of servers) {
      const args = [join(ROOT, "dist-test/support/udp-echo.js"), address, String(port), name];
      lab.lab.spawn(lab.lab.node(name).namespace, process.execPath, args);
    }
    const echo = { ...service(lab, []), protocol: "udp", port: 5005, servers } as const;
    lab.hold(first);
    await lab.apply(first, { services: [echo] });
    const prober = new Prober(lab.lab, VIP, 5005);
    const server = await until("a server answers", async () => prober.current);
    const others = servers.filter(({ name }) => name !== server);
    await lab.apply(first, { services: [{ ...echo, servers: others }] });
    await prober.awaitNode(others[0]!.name, 5_000);
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "a server that answers by itself gets packets as they are",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    const [first, second] = lab.directors as [LabNode, LabNode];
    await lab.ready();
    // As the manual says for such servers, which are in the network of the clients here.
    for (const server of lab.servers) {
      await server.exec("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1");
      await server.exec("sysctl", "-qw", "net.ipv4.conf.all.arp_announce=2");
      await server.exec("ip", "addr", "add", `${VIP}/32`, "dev", "lo");
    }
    const servers = nearServers(lab);
    const table = { services: [{ ...service(lab, []), mode: "direct" as const, servers }] };
    for (const director of lab.directors) await lab.apply(director, table);
    lab.hold(first);
    const fresh = await lab.startClient("new", 100);
    const kept = await lab.startClient("kept", 20);
    await sleep(2_000);
    const spread = await fresh.ask();
    expect(spread.failed).toEqual({});
    expect(Object.keys(spread.servers).sort()).toEqual(["web1", "web2"]);
    expect(await kept.ask()).toMatchObject({ failed: {} });
    lab.hold(second);
    await sleep(1_000);
    expect(await kept.ask()).toMatchObject({ failed: {} });
    expect(await fresh.ask()).toMatchObject({ failed: {} });
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "a connection that begins while the address is nowhere is served, not refused",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(1);
    const [first] = lab.directors as [LabNode];
    await lab.ready();
    await lab.apply(first, web(lab, [1]));
    lab.hold(first);
    expect(await lab.curl(`http://${VIP}/`)).toContain("web1");
    ip("-n", first.namespace, "addr", "del", `${VIP}/24`, "dev", "eth0");
    // Its client still believes that the address is there, and tries again a second later.
    const answer = lab.curl(`http://${VIP}/`);
    const { clientNamespace } = lab.lab;
    const tries = ["netns", "exec", clientNamespace, "ss", "-Htn", "state", "syn-sent"];
    await until("it tried once", async () => (await run("ip", tries)).stdout.includes(VIP));
    ip("-n", first.namespace, "addr", "add", `${VIP}/24`, "dev", "eth0");
    expect(await answer).toContain("web1");
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "a director without the address still is a router between two networks on one interface",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(1);
    const [first, second] = lab.directors as [LabNode, LabNode];
    await lab.ready();
    for (const director of lab.directors) await lab.apply(director, web(lab, [1]));
    lab.hold(second);
    const { clientNamespace } = lab.lab;
    ip("-n", first.namespace, "addr", "add", "10.79.0.1/24", "dev", "eth0");
    ip("-n", second.namespace, "route", "add", "10.79.0.0/24", "via", "10.77.0.1");
    ip("-n", clientNamespace, "addr", "add", "10.79.0.250/24", "dev", "eth0");
    ip("-n", clientNamespace, "route", "add", VIP, "via", "10.79.0.1", "src", "10.79.0.250");
    expect(await lab.curl(`http://${VIP}/`)).toBe("web1 10.79.0.250");
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "the port of a connection that a dying server has reset gets another server soon",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    const [first] = lab.directors as [LabNode];
    const [dying] = lab.servers;
    await lab.ready();
    lab.hold(first);
    await lab.apply(first, web(lab, [1]));
    const port = ["--local-port", "40000"];
    const download = lab.curl(...port, "-o", "/dev/null", `http://${VIP}/slow`);
    const open = ["-Htn", "state", "established", "sport", "=", ":80"];
    await until("it runs", async () => (await dying!.exec("ss", ...open)).stdout.includes("40000"));
    await dying!.exec("ss", "-K", "state", "established", "sport", "=", ":80");
    expect(await download).toContain("reset");
    for (const pid of pidsIn(dying!.namespace)) process.kill(pid, "SIGKILL");
    await lab.apply(first, web(lab, [-1, 1]));
    // So long the kernel remembers it; each further try would begin that time anew.
    await sleep(1_500);
    expect(await lab.curl(...port, `http://${VIP}/`)).toContain("web2");
  },
);
