import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import type { ForwardedService, ForwardingTable } from "../../src/model/network/forwarding.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { ip, run, until } from "../../src/tools/lab/lab-commands.ts";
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

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx", "/usr/sbin/conntrack"))(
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
    const kept = lab.newPorts(200);
    const servers = await lab.ask(kept);
    const share = (name: string) => servers.filter((each) => each === name).length / kept.length;
    expect(new Set(servers)).toEqual(new Set(["web1", "web2", "web3"]));
    expect(share("web3")).toBeGreaterThan(0.4);
    expect(share("web1")).toBeGreaterThan(0.15);

    // A drained server keeps its connections and gets no new ones.
    await lab.apply(first, web(lab, [1, 1, 0]));
    expect(await lab.outcomes()).toEqual(["web1", "web2"]);
    expect(await lab.ask(kept)).toEqual(servers);

    // The other director continues connections that it has never seen, including a download.
    await lab.apply(first, all);
    const file = join(first.directory, "download");
    const download = lab.curl("-o", file, "-w", "%{size_download}", `http://${VIP}/slow`);
    await until("the download has begun", async () => existsSync(file));
    lab.hold(second);
    expect(await lab.ask(kept)).toEqual(servers);
    expect(await lab.outcomes()).toEqual(["web1", "web2", "web3"]);
    expect(await download).toBe("1000000");

    // Only the clients of a removed server are reset, and they can reconnect from the same port at once.
    await lab.apply(second, web(lab, [1, 1]));
    expect(await lab.ask(kept)).toEqual(servers.map((each) => each.replace("web3", "ECONNRESET")));
    expect(new Set(await lab.ask(kept))).toEqual(new Set(["web1", "web2"]));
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
    expect(await lab.outcomes()).toEqual(["web1", "web2"]);
    await lab.kill(web1);
    expect(await lab.outcomes()).toEqual(["ECONNREFUSED", "web2"]);
    await until("web1 is avoided", async () => String(await lab!.outcomes()) === "web2");
    lab.startNginx(web1);
    await until("web1 is used again", async () => String(await lab!.outcomes()) === "web1,web2");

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
    const kept = lab.newPorts(20);
    const answers = await lab.ask(kept);
    expect(new Set(answers)).toEqual(new Set(["web1", "web2"]));
    for (const director of [...lab.directors].reverse()) {
      lab.hold(director);
      expect(await lab.ask(kept)).toEqual(answers);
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
    await prober.awaitNode(others[0]!.name, 30_000);
  },
);

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx"))(
  "a server that answers by itself gets packets as they are",
  { timeout: 60_000 },
  async () => {
    lab = new BalanceLab(2);
    const [first, second] = lab.directors as [LabNode, LabNode];
    await lab.ready();
    for (const server of lab.servers) await lab.answerDirectly(server);
    const servers = nearServers(lab);
    const table = { services: [{ ...service(lab, []), mode: "direct" as const, servers }] };
    for (const director of lab.directors) await lab.apply(director, table);
    lab.hold(first);
    const kept = lab.newPorts(20);
    const answers = await lab.ask(kept);
    expect(new Set(answers)).toEqual(new Set(["web1", "web2"]));
    lab.hold(second);
    expect(await lab.ask(kept)).toEqual(answers);
    expect(await lab.outcomes()).toEqual(["web1", "web2"]);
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

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER, "/usr/sbin/nginx", "/usr/sbin/conntrack"))(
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
    await lab.kill(dying!);
    await lab.apply(first, web(lab, [-1, 1]));
    expect(await lab.curl(...port, `http://${VIP}/`)).toContain("web2");
  },
);
