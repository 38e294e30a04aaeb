import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { ForwardedService } from "../../src/model/network/forwarding.ts";
import { ip, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { BalanceLab, VIP, VIP6 } from "../support/balance-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const BOTH = ["web1", "web2"];
const UDP = { protocol: "udp", port: 5005 } as const;

describe.skipIf(lacks(NAMESPACES, "/usr/sbin/nginx", "/usr/sbin/conntrack"))(
  "the kernel's forwarding",
  { timeout: 90_000 },
  () => {
    let lab: BalanceLab;
    let first: LabNode;

    beforeEach(async () => {
      lab = new BalanceLab(2);
      first = lab.directors[0]!;
      for (const { namespace } of lab.servers) ip("-n", namespace, "link", "set", "eth0", "up");
      await lab.ready();
      lab.hold(first);
    }, 60_000);
    afterEach(() => lab?.close());

    /** A weight of -1 disables the server. */
    function web(
      weights: readonly number[],
      rest: Partial<ForwardedService> = {},
      hosts = lab.servers,
    ): ForwardedService {
      const network = rest.address === VIP6 ? "fd77::" : "10.77.0.";
      const port = rest.protocol === "udp" ? 5005 : 80;
      const servers = hosts
        .map(({ name, index }, at) => ({
          name,
          address: network + index,
          port,
          weight: weights[at]!,
        }))
        .filter(({ weight }) => weight >= 0);
      const how = { mode: "masquerade", scheduler: "random", persistence: null } as const;
      return { name: "web", protocol: "tcp", address: VIP, port, ...how, servers, ...rest };
    }

    async function apply(...services: ForwardedService[]): Promise<void> {
      expect((await lab.apply(first, { services })).flatMap(({ remarks }) => remarks)).toEqual([]);
    }

    async function nft(commands: string): Promise<string> {
      const file = join(first.directory, "commands");
      writeFileSync(file, `${commands}\n`);
      const { code, stdout, stderr } = await first.exec("nft", "-s", "-t", "-a", "-f", file);
      expect(code, stderr).toBe(0);
      return stdout;
    }

    async function servedBy(...names: string[]): Promise<void> {
      await until(
        `exactly ${names} serve`,
        async () => String(await lab.outcomes({ timeoutMs: 1_000 })) === String(names),
        60_000,
      );
    }

    test("a reloaded old ruleset, an inserted rule and a changed setting are repaired", async () => {
      // A saved ruleset must load with every kind of rule, or the host would boot without its firewall.
      const kinds = [
        { ...UDP, mode: "direct" },
        { mode: "direct", persistence: 1_500 },
        { mode: "nat" },
        { persistence: 60_000 },
      ] as const;
      const others = [VIP, VIP6].flatMap((address) =>
        kinds.map((kind, at) =>
          web([1, 1], { ...kind, address, port: 81 + at, name: `${address}-${at}` }, lab.directors),
        ),
      );
      await apply(web([1, 1]), ...others);
      const saved = (await first.exec("nft", "list", "ruleset")).stdout;
      await apply(web([1, -1]), ...others);
      await nft(`flush ruleset\n${saved}`);
      await servedBy("web1");
      await nft("insert rule inet paceline service.web drop");
      await first.exec("sysctl", "-w", "net.ipv4.ip_forward=0");
      await servedBy("web1");
    });

    test("UDP flows that began without rules get a server", async () => {
      for (const server of lab.servers) await lab.startEcho(server);
      const flows = lab.newPorts(20);
      const ask = (timeoutMs: number) => lab.ask(flows, { port: 5005, datagram: 1, timeoutMs });
      await nft(
        "table inet other { chain in { type filter hook input priority 0; ct state established accept; }; }",
      );
      expect(new Set(await ask(100))).toEqual(new Set(["timeout"]));
      await apply(web([1, 1], UDP));
      expect(new Set(await ask(20_000))).toEqual(new Set(BOTH));
    });

    test("any name and persistence work, and a refused service does not block the others", async () => {
      const names = ["3cx", "tcp", "_", `9.${"-.".repeat(31)}`];
      const odd = names.map((name, at) =>
        web([1, 1], { name, port: 81 + at, persistence: 30 * 86_400_000 }),
      );
      await apply(web([1, 1]), ...odd);
      expect(await lab.curl(`http://${VIP}:81/`)).toMatch(/^web/);
      const services = [web([-1, 1]), web([1, 1], { name: "bad", port: 70_000 })];
      expect(await lab.apply(first, { services })).toMatchObject([
        { by: "nftables", remarks: [] },
        { by: "nothing", remarks: [{ code: "REFUSED" }] },
      ]);
      expect(await lab.outcomes()).toEqual(["web2"]);
    });

    test("the name of an interface is a command neither for nft nor for the shell", async () => {
      const name = "a\";b'c";
      const setting = `/proc/sys/net/ipv6/conf/${name}/accept_ra`;
      ip("-n", first.namespace, "link", "add", name, "up", "type", "bridge");
      ip("-n", first.namespace, "addr", "add", "10.80.0.1/24", "dev", name);
      await apply(web([1, 1], { address: VIP6 }), web([1, 1], { name: "other", mode: "direct" }));
      await lab.endForwarder(first);
      await apply(web([1, 1], { address: VIP6 }));
      expect((await first.exec("cat", setting)).stdout).toBe("2\n");
      await lab.apply(first, "release");
      expect((await first.exec("cat", setting)).stdout).toBe("1\n");
    });

    test("disabling a shared server affects one service, and leaves the rules of the other untouched", async () => {
      const api = web([1, 1], { name: "api", port: 81 });
      await apply(web([1, 1]), api);
      const [kept, other] = [lab.newPorts(20), lab.newPorts(20)];
      const before = [await lab.ask(kept), await lab.ask(other, { port: 81 })] as const;
      for (const answers of before) expect(new Set(answers)).toEqual(new Set(BOTH));
      const handles = await nft("list chain inet paceline service.api");
      await apply(web([-1, 1]), api);
      expect(await lab.ask(kept)).toEqual(
        before[0].map((each) => each.replace("web1", "ECONNRESET")),
      );
      expect(await lab.ask(other, { port: 81 })).toEqual(before[1]);
      expect(await nft("list chain inet paceline service.api")).toBe(handles);
    });

    test("a paused service makes clients wait", async () => {
      await apply(web([0, 0], { isPaused: true }));
      expect(await lab.outcomes({ timeoutMs: 200 })).toEqual(["timeout"]);
      await apply(web([1, 1]));
      expect(await lab.outcomes()).toEqual(BOTH);
    });

    test.each(["random", "round-robin"] as const)(
      "mode direct with %s drains a server and keeps clients",
      async (scheduler) => {
        for (const server of lab.servers) await lab.answerDirectly(server);
        const direct = { mode: "direct", scheduler } as const;
        await apply(web([1, 1], direct));
        const [reused, kept] = [lab.newPorts(20), lab.newPorts(20)];
        const servers = await lab.ask(kept);
        expect(new Set(await lab.ask(reused, { close: true }))).toEqual(new Set(BOTH));
        await apply(web([0, 1], direct));
        expect(new Set(await lab.ask(reused))).toEqual(new Set(["web2"]));
        expect(await lab.ask(kept)).toEqual(servers);

        const clients = lab.addClients(12);
        for (const weight of [-1, 1]) {
          await apply(web([weight, 1], { ...direct, persistence: 600_000 }));
          const answers = await lab.ask(clients.flatMap((address) => lab.newPorts(1, address)));
          expect(new Set(answers)).toEqual(new Set(["web2"]));
        }
      },
    );

    test.each([
      [VIP, "10.77.0.250"],
      [VIP6, "fd77::250"],
    ])("mode direct forwards the fragments of datagrams to %s", async (address, client) => {
      for (const server of lab.servers) {
        await lab.answerDirectly(server);
        await server.exec(
          "ip",
          "addr",
          "replace",
          `fd77::${server.index}/64`,
          "dev",
          "eth0",
          "nodad",
        );
        await server.exec("ip", "addr", "add", VIP6, "dev", "lo", "nodad");
        await lab.startEcho(server, address);
      }
      // Neighbour discovery for a forwarded packet needs the link-local address.
      await until("all addresses are usable", async () => {
        return (
          address === VIP ||
          (await first.exec("ip", "-6", "addr", "show", "tentative")).stdout === ""
        );
      });
      await apply(web([1, 1], { ...UDP, address, mode: "direct", scheduler: "round-robin" }));
      const answers = await lab.ask(lab.newPorts(4, client), {
        host: address,
        port: 5005,
        datagram: 3_000,
      });
      expect(new Set(answers)).toEqual(new Set(BOTH));
    });

    test("masqueraded connections to the directors themselves survive moves, and end with their server", async () => {
      const { directors } = lab;
      for (const each of directors) {
        lab.startNginx(each);
        await lab.apply(each, { services: [web([1, 1], {}, directors)] });
      }
      await lab.ready(directors);
      const kept = lab.newPorts(20);
      const servers = await lab.ask(kept);
      expect(new Set(servers)).toEqual(new Set(["director1", "director2"]));
      for (const holder of [...directors].reverse()) {
        lab.hold(holder);
        expect(await lab.ask(kept)).toEqual(servers);
      }
      await apply(web([-1, 1], {}, directors));
      expect(await lab.ask(kept)).toEqual(
        servers.map((each) => each.replace("director1", "ECONNRESET")),
      );
    });

    test("in mode direct, a director that is a server does not balance packets again", async () => {
      const { directors } = lab;
      for (const each of directors) {
        lab.startNginx(each);
        await lab.answerDirectly(each);
        await lab.apply(each, {
          services: [web([1, 1], { mode: "direct", scheduler: "round-robin" }, directors)],
        });
      }
      await lab.ready(directors);
      expect(await lab.outcomes()).toEqual(["director1", "director2"]);
    });
  },
);
